package raft.shell;

import raft.shell.command.Home;
import raft.shell.command.SafeOutput;
import raft.shell.live.Session;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs commands as a user types them. The commands save and look up runs in {@code root}. */
record Commands(Path root) {
    /** The exit status and output of a command. */
    record Ended(int status, String out, String err) {
        String said() {
            return out + err;
        }

        JsonNode json() {
            return JsonMapper.shared().readTree(out);
        }
    }

    /**
     * Runs a command as {@code ./raft} does in a user's folder, but in this JVM. A test of signals,
     * standard input, variables or the start script needs a {@link CommandRun} instead.
     */
    static Ended inFolder(Path working, List<String> words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        PrintWriter safeOut = SafeOutput.of(out, false, true);
        PrintWriter safeErr = SafeOutput.of(err, false, true);
        int status;
        try (var _ = new WorkingFolder(working);
                Session session = Main.session(safeErr)) {
            status = Main.execute(session, words, safeOut, safeErr);
        }
        safeOut.flush();
        safeErr.flush();
        return new Ended(status, out.toString(), err.toString());
    }

    /** The words of the line are separated by spaces. */
    static Ended inFolder(Path working, String line) {
        return inFolder(working, List.of(line.split(" ")));
    }

    Ended run(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();

        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--store", root.toString()));
        int status = execute(out, err, all.toArray(String[]::new));
        return new Ended(status, out.toString(), err.toString());
    }

    /** Runs a test in the simulation. The options are separated by spaces. */
    Ended simulate(String options) {
        return run(("test --cluster sim " + options).split(" "));
    }

    /** Runs one command in this JVM and returns its exit status. */
    static int execute(StringWriter out, StringWriter err, String... words) {
        try (Session session = new Session(Home.histories(), line -> {})) {
            return Main.execute(
                    session,
                    List.of(words),
                    new PrintWriter(out, true),
                    new PrintWriter(err, true));
        }
    }
}
