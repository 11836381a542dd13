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
import raft.harness.support.text.PackagedText;
import raft.harness.traffic.messages.UserFieldNames;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.init.Draft;
import raft.shell.init.Drafter;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** {@code ./raft init}: writes the two files that a project needs. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        header = "Write a client and an options file for your project",
        description =
                "Write raft.options and a client into the current folder, for you to complete. The"
                    + " options are guessed from a Compose file, the commands in a README or"
                    + " script, or the main program; none of your code is run. The client of a gRPC"
                    + " service is drafted from its .proto file. A solution to MIT's Raft lab gets"
                    + " complete options, and needs no client. If the lab did not understand the"
                    + " nodes' messages in the latest run, this command also drafts raft.names,"
                    + " which maps their fields to the Raft paper's. Existing files stay as they"
                    + " are.",
        footer = {
            "Examples:",
            "  raft init",
            "  raft init --run 'python3 server.py {index}' --port '{7000+index}'",
            "  raft init --java",
            "  raft init --go",
            "  raft init --compose docker-compose.yml"
        })
public final class InitCommand implements Callable<Integer> {
    private static final String CLIENT = "client.py";
    private static final String JAVA_CLIENT = "LabClient.java";
    private static final String GO_CLIENT = "raftlab_client.go";
    private static final int SKIPPED_MAX = 5;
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

    @Option(names = "--go", description = "write the client in Go")
    boolean go;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (run != null && compose != null) {
            throw new UsageException("name --run or --compose, not both");
        }
        if (java && go) {
            throw new UsageException("name --java or --go, not both");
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
        if (isPlain() && nameSolution(out)) {
            return ExitStatus.VALID;
        }
        var drafter = new Drafter(Path.of("").toAbsolutePath());
        Draft draft = draft(drafter);
        String client = writeClient(drafter, out);
        Files.writeString(
                Path.of(Home.PROJECT_FILE),
                FileFormat.OPTIONS.comment()
                        + "\n"
                        + "# {index} counts the nodes from 0 and {number} from 1; docs/sockets.md"
                        + " has all placeholders.\n"
                        + draft.text()
                        + "\n"
                        + client
                        + "\n",
                StandardOpenOption.CREATE_NEW);
        tell(draft, out);
        drafter.skipped().entrySet().stream()
                .limit(SKIPPED_MAX)
                .forEach(file ->
                        out.println("Skipped " + file.getKey() + ": " + file.getValue() + "."));
        drafter.oldState()
                .ifPresent(file ->
                        out.println(
                                "If " + file + " is a node's old state, move such files away."));
        out.println("Then run: " + ShellWords.lab("test"));
        out.flush();
        return ExitStatus.VALID;
    }

    private boolean isPlain() {
        return run == null && port == null && compose == null && !java && !go;
    }

    private Draft draft(Drafter drafter) {
        Draft draft;
        if (run != null) {
            draft = Drafter.ofCommand(run);
        } else {
            draft = compose != null ? drafter.ofComposeFile(compose) : drafter.draft();
        }
        return port == null ? draft : draft.with("--port", port);
    }

    private static void tell(Draft draft, PrintWriter out) {
        List<Draft.Setting> guesses =
                draft.settings().stream().filter(setting -> !setting.guess().isEmpty()).toList();
        out.println(
                "wrote " + Home.PROJECT_FILE + (guesses.isEmpty() ? "" : ": check these guesses"));
        for (Draft.Setting setting : guesses) {
            out.println("  " + setting.line());
            out.println("      " + setting.guess());
        }
        if (!draft.remark().isEmpty()) {
            out.println(
                    draft.alternative().isEmpty()
                            ? draft.remark()
                            : "Its comments also offer: "
                                    + draft.alternative().stream()
                                            .map(Draft.Setting::option)
                                            .collect(Collectors.joining(", ")));
        }
        if (!draft.build().isEmpty()) {
            out.println("Build the nodes, probably with: " + draft.build());
        }
    }

    /** Returns the lines of raft.options that name the client. */
    private String writeClient(Drafter drafter, PrintWriter out) throws IOException {
        if (java) {
            copyTemplate(JAVA_CLIENT, Path.of(JAVA_CLIENT), out);
            return "# Name your store's jars after -cp. The lab adds its client kit.\n"
                    + "--client 'java -cp lib/* "
                    + JAVA_CLIENT
                    + "'";
        }
        if (go || (isPlain() && drafter.needsGoClient())) {
            Path client = Path.of(drafter.goModule(), GO_CLIENT);
            copyTemplate(GO_CLIENT, client, out);
            return "--client " + ShellWords.quoted(client.toString());
        }
        // Many projects have a client of their own.
        Path client = Path.of(Files.exists(Path.of(CLIENT)) ? "raftlab_" + CLIENT : CLIENT);
        GrpcClient grpc =
                Files.exists(client) || !drafter.usesGrpc()
                        ? null
                        : GrpcClient.find(Path.of("").toAbsolutePath());
        if (grpc != null) {
            Files.writeString(client, grpc.text(), StandardOpenOption.CREATE_NEW);
            out.println("wrote " + client + " from " + grpc.origin() + ": check it");
        } else {
            copyTemplate(CLIENT, client, out);
            for (String language : List.of("Java", "Go")) {
                String name = language.toLowerCase(Locale.ROOT);
                if (drafter.isWrittenIn("." + name)) {
                    out.println(
                            "  For a client in "
                                    + language
                                    + ", remove both files and run: "
                                    + ShellWords.lab("init --" + name));
                }
            }
        }
        return "--client 'python3 " + client + "'";
    }

    private static void copyTemplate(String name, Path client, PrintWriter out) throws IOException {
        if (Files.exists(client, LinkOption.NOFOLLOW_LINKS)) {
            out.println("kept " + client);
            return;
        }
        Files.writeString(
                client,
                PackagedText.of(InitCommand.class, name + ".txt"),
                StandardOpenOption.CREATE_NEW);
        out.println("wrote " + client + ": fill in 'read' and 'write'");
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
        Path names = Path.of(UserFieldNames.FILE);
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
}
