package raft.shell;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.support.text.PackagedText;
import raft.shell.command.Verb;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.repl.Engine;
import raft.shell.view.TextLines;

import java.util.List;
import java.util.Map;

/** {@code tour}: guided tours of classic Raft situations, as scripts with comments. */
@Command(
        name = "tour",
        description = "Take a guided tour, or list all tours.",
        footer = {
            "",
            "A tour stops the current cluster and checks its history. It then starts a simulated"
                    + " cluster. You can keep using that cluster after the tour.",
            "",
            "Examples:",
            "  tour",
            "  tour first-steps",
            "  tour figure-8 --slow"
        })
public final class TourCommand extends Verb {
    private static final int SLOW_MILLIS = 1_500;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TOUR",
            description = "name of the tour (default: list all)")
    @Nullable String name;

    @Option(names = "--slow", description = "pause after each step, so that you can read along")
    boolean slow;

    /** Returns all names, in a good order for learning. */
    static List<String> names() {
        return resource("index.txt");
    }

    public static List<String> lines(String name) {
        if (!names().contains(name)) {
            throw new UsageException("unknown tour '" + name + "'; 'tour' lists all");
        }
        return resource(name + ".raft");
    }

    private static List<String> resource(String file) {
        return PackagedText.of(TourCommand.class, "scenarios/" + file).lines().toList();
    }

    @Override
    public Integer call() throws InterruptedException {
        return name == null ? list() : take(lines(name));
    }

    private int list() {
        if (isJson()) {
            json(names());
            return 0;
        }
        for (String each : names()) {
            String title = lines(each).getFirst().replaceFirst("^# *", "");
            say(TextLines.fit(String.format("%-22s %s", each, title), width()));
        }
        say("");
        say("Begin with: tour first-steps --slow");
        return 0;
    }

    private int take(List<String> lines) throws InterruptedException {
        Session session = session();
        if (slow) {
            session.showAtOnce();
        }
        boolean interactive = session.isInteractive();
        // Time stands still between the steps, so that a tour is always the same.
        session.setInteractive(false);
        try {
            Engine engine = Verbs.engine(session, out(), err());
            for (String line : lines) {
                boolean isComment = line.startsWith("#");
                if (isJson() && !line.isBlank()) {
                    json(Map.of(isComment ? "comment" : "typed", line));
                }
                boolean withJson = isJson() && !isComment && !line.isBlank();
                int status =
                        engine.script(
                                List.of(withJson ? line + " --output json" : line),
                                false,
                                !isJson());
                if (!isComment && !line.isBlank()) {
                    session.markAsLesson();
                }
                // A tour may show a violation, which gives status 1.
                if (status != 0 && status != 1) {
                    return status;
                }
                if (slow && !isComment) {
                    Thread.sleep(SLOW_MILLIS);
                }
            }
        } finally {
            session.setInteractive(interactive);
        }
        if (interactive && !isJson()) {
            say(
                    paint().dim(
                                    "The cluster is still up and its time stands still; 'speed 1'"
                                            + " lets time pass."));
        }
        return 0;
    }
}
