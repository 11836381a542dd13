package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.judge.Overheard;
import raft.harness.real.mit.MitSolution;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.ShellWords;
import raft.harness.traffic.messages.Names;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code ./raft init}: writes the two files that a project needs. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        header = "Write a client and an options file for your project",
        description =
                "Write raft.options and a client into the current folder, for you to fill in. The"
                    + " client of a gRPC service is drafted from its .proto file. A solution to"
                    + " MIT's Raft lab needs nothing more. After a run whose messages the lab did"
                    + " not understand, draft raft.names. Existing files stay as they are.",
        footer = {
            "Examples:",
            "  raft init",
            "  raft init --run 'python3 server.py {index}' --port '{7000+index}'",
            "  raft init --java",
            "  raft init --compose docker-compose.yml"
        })
public final class InitCommand implements Callable<Integer> {
    private static final String CLIENT = "client.py";
    private static final String JAVA_CLIENT = "LabClient.java";
    private static final Path LATEST = Path.of("histories", "latest");

    @Option(
            names = "--run",
            paramLabel = "COMMAND",
            description = "the command that starts one node")
    @Nullable String run;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "the port on which a node listens for clients")
    @Nullable String port;

    @Option(
            names = "--compose",
            paramLabel = "FILE",
            description = "test the services of this Compose file instead")
    @Nullable String compose;

    @Option(names = "--java", description = "write the client in Java, not in Python")
    boolean java;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (run != null && compose != null) {
            throw new UsageException("name --run or --compose, not both");
        }
        PrintWriter out = spec.commandLine().getOut();
        if (Files.exists(Path.of(Home.PROJECT_FILE))) {
            if (run == null && port == null && compose == null && draftNames(out)) {
                return ExitStatus.VALID;
            }
            throw new UsageException(
                    Home.PROJECT_FILE
                            + " exists already; edit it, or remove it and run 'init' again");
        }
        if (run == null && port == null && compose == null && !java && nameSolution(out)) {
            return ExitStatus.VALID;
        }
        // Many projects have a client of their own.
        String client =
                java ? JAVA_CLIENT : Files.exists(Path.of(CLIENT)) ? "raftlab_" + CLIENT : CLIENT;
        GrpcClient grpc = java ? null : GrpcClient.find(Path.of("").toAbsolutePath());
        if (Files.exists(Path.of(client))) {
            out.println("kept " + client);
        } else if (grpc != null) {
            Files.writeString(Path.of(client), grpc.text(), StandardOpenOption.CREATE_NEW);
            out.println("wrote " + client + " from " + grpc.origin() + ": check it");
        } else {
            try (InputStream template =
                    InitCommand.class.getResourceAsStream((java ? JAVA_CLIENT : CLIENT) + ".txt")) {
                Files.copy(Objects.requireNonNull(template), Path.of(client));
            }
            out.println("wrote " + client + ": fill in 'read' and 'write'");
        }
        Files.writeString(
                Path.of(Home.PROJECT_FILE), options(client), StandardOpenOption.CREATE_NEW);
        out.println(
                "wrote "
                        + Home.PROJECT_FILE
                        + (compose == null && (run == null || port == null)
                                ? ": correct --run and --port"
                                : ""));
        if (!java
                && grpc == null
                && Stream.of("pom.xml", "build.gradle", "build.gradle.kts")
                        .map(Path::of)
                        .anyMatch(Files::exists)) {
            out.println(
                    "For a client in Java, remove both and run: " + ShellWords.lab("init --java"));
        }
        out.println("Then run: " + ShellWords.lab("test"));
        out.flush();
        return ExitStatus.VALID;
    }

    /** Writes the options for a solution to MIT's labs. Returns false if the project has none. */
    private static boolean nameSolution(PrintWriter out) throws IOException {
        Path here = Path.of("").toAbsolutePath();
        List<String> folders =
                MitSolution.below(here).stream()
                        .map(one -> here.relativize(one.folder()).toString())
                        .map(folder -> folder.isEmpty() ? "." : folder)
                        .toList();
        if (folders.isEmpty()) {
            return false;
        }
        Files.writeString(
                Path.of(Home.PROJECT_FILE),
                """
                %s
                # The lab builds this package before each command; see docs/mit.md.
                --run %s
                """
                        .formatted(
                                FileFormat.OPTIONS.comment(),
                                ShellWords.quoted("{mit:" + folders.getFirst() + "}")),
                StandardOpenOption.CREATE_NEW);
        out.println(
                "wrote "
                        + Home.PROJECT_FILE
                        + " for the Raft of MIT's labs in "
                        + folders.getFirst());
        if (folders.size() > 1) {
            out.println("To test " + folders.get(1) + " instead, change the folder in that file.");
        }
        out.println("Then run: " + ShellWords.lab("search"));
        out.flush();
        return true;
    }

    /** Copies the draft of names from the latest run. Returns false if that run has none. */
    private static boolean draftNames(PrintWriter out) throws IOException {
        Path draft = LATEST.resolve(Overheard.DRAFT_FILE);
        if (!Files.exists(draft)) {
            return false;
        }
        Path names = Path.of(Names.FILE);
        if (Files.exists(names, LinkOption.NOFOLLOW_LINKS)) {
            out.println("kept " + names + "; the latest run drafted more lines in " + draft);
        } else {
            Files.copy(draft, names);
            out.println(
                    "wrote " + names + " from the messages of the latest run: complete its lines");
        }
        out.flush();
        return true;
    }

    private String options(String client) {
        String nodes =
                compose != null
                        ? "--compose "
                                + ShellWords.quoted(compose)
                                + "\n"
                                + (port == null ? "" : "--port " + ShellWords.quoted(port) + "\n")
                        :
"""
# The command that starts one node. {index} counts from 0 and {number} from 1; docs/sockets.md has all placeholders.
--run %s
# The port on which that node listens for clients.
--port %s
--nodes 5
"""
                                .formatted(
                                        ShellWords.quoted(
                                                Objects.requireNonNullElse(
                                                        run, "python3 server.py {index}")),
                                        ShellWords.quoted(
                                                Objects.requireNonNullElse(port, "{7000+index}")));
        String command =
                java
                        ? "# Name your store's jars after -cp. The lab adds its client kit.\n"
                                + "--client 'java -cp lib/* "
                        : "--client 'python3 ";
        return FileFormat.OPTIONS.comment() + "\n" + nodes + command + client + "'\n";
    }
}
