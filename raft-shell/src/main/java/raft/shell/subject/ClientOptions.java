package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import raft.harness.subject.Choice;
import raft.harness.support.files.ShellWords;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** How the lab talks to the nodes of {@code --run} and {@code --compose}. */
final class ClientOptions {
    @Option(
            names = "--client",
            paramLabel = "PROGRAM",
            description = "your client; 'raft init' writes one")
    @Nullable String program;

    @Option(
            names = "--port",
            paramLabel = "N",
            description =
                    "port for clients; it may have placeholders (default with --compose:"
                            + " the first in 'ports' or 'expose')")
    @Nullable String port;

    @Option(
            names = "--leader",
            paramLabel = "URL|COMMAND",
            description =
                    "a URL or command that succeeds only for the leader; write {address} for the"
                            + " node's host:port. A pattern after the URL must match the answer")
    @Nullable String leader;

    @Option(
            names = "--redis",
            description = "instead of a client: the nodes speak Redis's protocol")
    boolean redis;

    @Option(
            names = "--http-read",
            paramLabel = "REQUEST",
            converter = Request.class,
            description =
                    "instead of a client: the request that reads a key, for example 'GET"
                            + " /kv/{key}'")
    @Nullable String read;

    @Option(
            names = "--http-write",
            paramLabel = "REQUEST",
            converter = Request.class,
            description = "the request that writes a key, for example 'PUT /kv/{key} {value}'")
    @Nullable String write;

    @Option(
            names = "--http-cas",
            paramLabel = "REQUEST",
            converter = Request.class,
            description =
                    "a write that succeeds only if the key has the value {old}, or the version"
                            + " {version:HEADER}")
    @Nullable String cas;

    @Option(
            names = "--http-field",
            paramLabel = "NAME",
            description = "the field of a JSON answer that has the value")
    @Nullable String field;

    @Option(
            names = "--http-ok",
            paramLabel = "REGEX",
            description = "answers that mean success, if errors also have the status 200")
    @Nullable Pattern ok;

    @Option(
            names = "--http-missing",
            paramLabel = "REGEX",
            description = "answers that mean 'no such key' (default: 404)")
    @Nullable Pattern missing;

    @Option(
            names = "--http-unequal",
            paramLabel = "REGEX",
            description =
                    "answers to --http-cas that mean 'the key has another value' (default:"
                            + " 404|409|412)")
    @Nullable Pattern unequal;

    @Option(
            names = "--not-leader",
            paramLabel = "REGEX",
            description =
                    "HTTP or Redis answers that mean 'this request had no effect', for example 503;"
                            + " replaces the defaults")
    @Nullable Pattern notLeader;

    /** Accepts a method, a path with the key, and perhaps a body. */
    static final class Request implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (!text.matches("(?s)[A-Z]+ +/.*") || !text.contains("{key}")) {
                throw new TypeConversionException(
                        "'"
                                + text
                                + "' is not a request; write a method, a path and perhaps a body,"
                                + " with {key} in them, for example 'GET /kv/{key}'");
            }
            return text;
        }
    }

    Choice.Client choice() {
        List<String> words = new ArrayList<>(redis ? List.of("--redis") : List.of());
        ShellWords.add(words, "--http-read", read);
        ShellWords.add(words, "--http-write", write);
        ShellWords.add(words, "--http-cas", cas);
        ShellWords.add(words, "--http-field", field);
        ShellWords.add(words, "--http-ok", ok);
        ShellWords.add(words, "--http-missing", missing);
        ShellWords.add(words, "--http-unequal", unequal);
        ShellWords.add(words, "--not-leader", notLeader);
        return new Choice.Client(program, words, port, leader);
    }
}
