package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.compose.ComposedSystem;
import raft.harness.sim.program.Program;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The options of {@code test} that run the services of a Compose file. */
final class ComposeOptions {
    /** The options in the order of the help text. */
    static final List<String> NAMES =
            List.of("--compose", "--services", "--client", "--port", "--leader");

    @Option(
            names = "--compose",
            paramLabel = "FILE",
            description = "your services from a Compose file")
    @Nullable Path file;

    @Option(
            names = "--services",
            split = ",",
            paramLabel = "LIST",
            description = "with --compose: the services that are nodes (default: all)")
    List<String> services = List.of();

    @Option(
            names = "--client",
            paramLabel = "PROGRAM",
            description = "with --compose: your client, speaking JSON lines")
    @Nullable String client;

    @Option(
            names = "--port",
            paramLabel = "N",
            description =
                    "with --compose: container port for clients (default: the first in 'ports' or"
                            + " 'expose')")
    @Nullable Integer port;

    @Option(
            names = "--leader",
            paramLabel = "URL|COMMAND",
            description =
                    "with --compose: a URL or command that succeeds only for the leader; write"
                            + " {address} for the node's host:port")
    @Nullable String leader;

    private @Nullable ComposedSystem system;

    boolean isGiven() {
        return file != null;
    }

    /**
     * Reads the Compose file.
     *
     * @throws IOException with one sentence that says what is wrong
     */
    void read() throws IOException {
        if (file == null) {
            if (!services.isEmpty() || client != null || port != null || leader != null) {
                throw new IOException(
                        "--services, --client, --port and --leader need --compose FILE");
            }
            return;
        }
        if (client == null) {
            throw new IOException(
                    "--compose needs --client PROGRAM, which forwards operations to your services;"
                            + " docs/systems.md has an example");
        }
        system =
                new ComposedSystem(
                        file, services, port, Program.find("--client", client, List.of()), leader);
    }

    /** Returns the services to test. Call {@link #read} first. */
    ComposedSystem system() {
        ComposedSystem read = system;
        if (read == null) {
            throw new IllegalStateException("the Compose file must be read first");
        }
        return read;
    }

    /** Returns the names of the nodes, sorted. */
    List<String> nodes() {
        return List.copyOf(system().hosts().keySet());
    }

    /** Returns the options for a command that repeats the run. */
    List<String> words() {
        List<String> words = new ArrayList<>();
        add(words, "--compose", file);
        add(words, "--services", services.isEmpty() ? null : String.join(",", services));
        add(words, "--client", client);
        add(words, "--port", port);
        add(words, "--leader", leader);
        return words;
    }

    static void add(List<String> words, String name, @Nullable Object value) {
        if (value != null) {
            words.addAll(List.of(name, value.toString()));
        }
    }
}
