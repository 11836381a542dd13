package raft.shell.timetravel;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.support.files.FileFormat;
import raft.harness.support.files.ShellWords;
import raft.harness.support.files.UserText;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.live.Session;
import raft.shell.subject.ProgramOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Verbs that name a moment of a simulated run, or save the whole run. */
public final class BranchCommands {
    private BranchCommands() {}

    @Command(
            name = "branch",
            description = "Give this moment a name, or return to a named moment.",
            footer = {
                "",
                "Examples:",
                "  branch healthy           name this moment; if the name exists, go there",
                "  branch healthy --again   reuse an existing name for this moment",
                "  branch                   list all names"
            })
    public static final class Branch extends TravelCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "BRANCH",
                description = "the moment's name (default: list all names)")
        @Nullable String name;

        @Option(names = "--again", description = "move an existing name to this moment")
        boolean again;

        @Override
        protected int go() throws InterruptedException {
            Map<String, Session.Kept> kept = session().branches();
            if (name == null && isJson()) {
                json(kept.keySet());
                return 0;
            }
            if (name == null) {
                kept.forEach((label, present) ->
                        say(
                                label
                                        + "  #"
                                        + present.event()
                                        + ", "
                                        + present.decisions().stream()
                                                .filter(Decision::byHand)
                                                .count()
                                        + " changes by hand"));
                if (kept.isEmpty()) {
                    say("no names yet; 'branch NAME' names this moment");
                }
                return 0;
            }
            Session.Kept there = kept.get(name);
            if (there == null || again) {
                kept.put(
                        name,
                        cluster()
                                .travel(travel ->
                                        new Session.Kept(travel.decisions(), travel.eventCount())));
                if (isJson()) {
                    json(Map.of("kept", name));
                }
                sayInText("this moment is now named " + name);
                return 0;
            }
            boolean reached =
                    cluster()
                            .travel(travel -> {
                                travel.restore(there.decisions());
                                return travel.goTo(there.event());
                            });
            here();
            return reached ? 0 : 2;
        }
    }

    @Command(
            name = "save",
            description = "Save the run as a file that repeats it.",
            footer = {
                "",
                "A .json file repeats the run exactly. Any other file name gives a script of your"
                    + " commands, which you can edit. The script omits the requests that 'workload'"
                    + " sent.",
                "",
                "Examples:",
                "  save found.json          then: ./raft replay found.json",
                "  save found.raft          then: ./raft shell -f found.raft",
                "  save                     print the script"
            })
    public static final class Save extends TravelCommand {
        private static final String INCOMPLETE =
                "omits the requests that 'workload' sent; only a .json file repeats this run";

        @Parameters(index = "0", arity = "0..1", paramLabel = "OUTFILE", description = "the file")
        @Nullable Path file;

        @Override
        protected int go() throws IOException, InterruptedException {
            if (file != null && UserText.hasExtension(file.toString(), ".json")) {
                return whole(file);
            }
            boolean complete =
                    cluster().travel(Travel::byHand).stream()
                            .noneMatch(decision -> decision.words().isEmpty());
            List<String> lines = new ArrayList<>(List.of(FileFormat.SCRIPT.comment()));
            Session.Origin origin = session().origin();
            lines.add(
                    complete
                            ? "# Repeats each of your commands at the same point in the run."
                            : "# This script " + INCOMPLETE);
            lines.add(origin == null ? "# unknown cluster" : origin.command());
            lines.addAll(cluster().travel(Save::commands));
            Path target = file;
            if (target == null) {
                if (isJson()) {
                    json(lines);
                } else {
                    say(lines);
                }
            } else {
                Files.write(target, lines);
                if (isJson()) {
                    json(Map.of("file", target.toString()));
                }
                sayInText(
                        "saved as "
                                + target
                                + (complete
                                        ? "; './raft shell -f " + target + "' repeats it"
                                        : "; the script " + INCOMPLETE));
            }
            return 0;
        }

        private int whole(Path target) throws IOException, InterruptedException {
            Session.Origin origin = session().origin();
            String bug = origin == null ? null : origin.bug();
            Journey journey = cluster().travel(travel -> Journey.of(bug, travel));
            JourneyFile.write(target, journey);
            if (isJson()) {
                json(Map.of("file", target.toString()));
            }
            sayInText(
                    "saved as "
                            + target
                            + "; './raft replay "
                            + target
                            + ProgramOptions.words(origin == null ? null : origin.program())
                            + "' repeats it");
            return 0;
        }

        /** Returns the user's commands, each after a 'goto' to its place in the run. */
        private static List<String> commands(Travel travel) {
            List<String> lines = new ArrayList<>();
            String place = "";
            for (Decision decision : travel.byHand()) {
                if (decision.words().isEmpty()) {
                    continue;
                }
                String next = goTo(travel, decision.afterEvent(), decision.timeNanos());
                if (!next.equals(place)) {
                    lines.add(next);
                    place = next;
                }
                // A request or a fault that failed in the run must not end the script.
                boolean mayFail =
                        decision.act() instanceof Act.Invoke
                                || decision.act() instanceof Act.Inject;
                lines.add((mayFail ? "try " : "") + decision.words());
            }
            String end = goTo(travel, travel.eventCount(), travel.nowNanos());
            if (!end.equals(place)) {
                lines.add(end);
            }
            return lines;
        }

        /**
         * Returns the line that goes to a place in the run. The line always names the event,
         * because several events can happen at the same time. If time has passed since that event,
         * the line also names the time.
         */
        private static String goTo(Travel travel, long event, long nanos) {
            Moment moment = travel.moment(event);
            boolean atEvent = moment != null && moment.occurrence().timeNanos() == nanos;
            return (atEvent ? "" : "goto " + ShellWords.seconds(Duration.ofNanos(nanos)) + "; ")
                    + "goto #"
                    + event;
        }
    }
}
