package raft.shell.timetravel;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import raft.checker.Verdict;
import raft.checker.history.HistoryEvent;
import raft.checker.model.Isolation;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.subject.follow.EventCursor;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.command.DurationOption;
import raft.shell.command.Verb;
import raft.shell.live.LiveCluster;
import raft.shell.live.UsageException;

import java.util.Map;
import java.util.Objects;

/** Verbs that move a simulated cluster in time. */
public final class TravelCommands {
    private TravelCommands() {}

    @Command(
            name = "step",
            description = "Run the next events, such as message arrivals and timers.",
            footer = {"", "Examples:", "  step", "  step 10"})
    public static final class Step extends TravelCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                defaultValue = "1",
                paramLabel = "N",
                description = "number of events (default: 1)")
        int count;

        @Override
        protected int go() throws InterruptedException {
            for (int i = 0; i < count; i++) {
                Moment moment = cluster().travel(Travel::step);
                if (moment == null) {
                    sayInText("no more events");
                    break;
                }
                tell("", moment);
            }
            return tellBroken() ? 1 : 0;
        }

        @Override
        protected int goInRecord(EventCursor cursor) throws InterruptedException {
            for (int i = 0; i < count; i++) {
                if (!cursor.goTo(cursor.eventCount() + 1L)) {
                    sayInText("no more events");
                    break;
                }
                tell("", Objects.requireNonNull(cursor.last()));
            }
            return 0;
        }
    }

    @Command(
            name = "back",
            description = "Go back by a number of events or by a duration.",
            footer = {"", "Examples:", "  back             one event", "  back 5", "  back 200ms"})
    public static final class Back extends TravelCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                defaultValue = "1",
                paramLabel = "N|DURATION",
                description = "how far (default: one event)")
        String far = "1";

        @Override
        protected int go() throws InterruptedException {
            if (countsEvents()) {
                long events = Long.parseLong(far);
                cluster().travel(travel -> travel.goTo(Math.max(0, travel.eventCount() - events)));
            } else {
                long nanos = new DurationOption().convert(far).toNanos();
                cluster()
                        .travel(travel -> {
                            travel.goToTime(Math.max(0, travel.nowNanos() - nanos));
                            return true;
                        });
            }
            here();
            return 0;
        }

        @Override
        protected int goInRecord(EventCursor cursor) {
            if (countsEvents()) {
                var _ = cursor.goTo(cursor.eventCount() - Long.parseLong(far));
            } else {
                cursor.goToTime(cursor.nanos() - new DurationOption().convert(far).toNanos());
            }
            here(cursor);
            return 0;
        }

        private boolean countsEvents() {
            return far.matches("[0-9]{1,9}");
        }
    }

    @Command(
            name = "goto",
            description = "Go to the first violation, an event or a time, forwards or back.",
            footer = {
                "",
                "Examples:",
                "  goto violation       a broken invariant or an impossible answer",
                "  goto #41",
                "  goto 1.5s",
                "  goto end             return from a look at the past"
            })
    public static final class Goto extends TravelCommand {
        @Parameters(
                index = "0",
                paramLabel = "violation|start|end|EVENT|TIME",
                description = "'violation', 'start', 'end', an event such as #41, or a time")
        String place = "";

        @Override
        protected int go() throws InterruptedException {
            if (place.equals("violation")) {
                return violation();
            }
            boolean reached = true;
            if (place.equals("end")) {
                cluster()
                        .travel(travel -> {
                            travel.goToEnd();
                            return true;
                        });
            } else if (namesEvent()) {

                reached = cluster().travel(travel -> travel.goTo(event()));
            } else {
                goToTime(nanos());
            }
            here();
            return status(reached);
        }

        @Override
        protected int goInRecord(EventCursor cursor) {
            if (place.equals("violation")) {
                return recordedViolation(cursor);
            }
            boolean reached = true;
            if (place.equals("end")) {
                cursor.goTo(Long.MAX_VALUE);
            } else if (namesEvent()) {
                reached = cursor.goTo(event());
            } else {
                cursor.goToTime(nanos());
            }
            here(cursor);
            return status(reached);
        }

        private int recordedViolation(EventCursor cursor) {
            DetectedFailure failure = cursor.failure();
            if (failure == null) {
                here(cursor);
                sayInText("this run has recorded no violation");
                return 0;
            }
            cursor.goTo(failure);
            here(cursor);
            if (isJson()) {
                json(Map.of("broken", failure.claim()));
            } else {
                say(wrap(failure.claim()));
            }
            sayInText("'why' explains it; 'back' goes to the event before");
            return 0;
        }

        private long nanos() {
            if (place.equals("start")) {
                return 0;
            }
            if (place.matches("[\\p{L}#].*")) {
                throw new UsageException(
                        "there is no place '"
                                + place
                                + "'; write violation, start, end, an event such as #41, or a time"
                                + " such as 1.5s");
            }
            return new DurationOption().convert(place).toNanos();
        }

        private boolean namesEvent() {
            return place.matches("#?[0-9]{1,12}");
        }

        private long event() {
            return Long.parseLong(place.replace("#", ""));
        }

        private int status(boolean reached) {
            if (!reached) {
                sayInText("the run ends before event " + place);
            }
            return reached ? 0 : 2;
        }

        private void goToTime(long nanos) throws InterruptedException {
            cluster()
                    .travel(travel -> {
                        travel.goToTime(nanos);
                        return true;
                    });
        }

        /** Reaching the violation is a success, so a script can go on and explain it. */
        private int violation() throws InterruptedException {
            LiveCluster up = cluster();
            if (up.travel(Travel::goToBrokenRule)) {
                here();
                tellBroken();
                Moment moment = up.travel(travel -> travel.moment(travel.eventCount()));
                if (moment != null) {
                    tell("", moment);
                }
                sayInText("'why' explains it; 'back' goes to the event before");
                return 0;
            }
            Verdict verdict = check();
            if (verdict instanceof Verdict.Violation violation) {
                tellImpossible(violation);
                goToTime(
                        violation.explanation().events().stream()
                                .mapToLong(HistoryEvent::timeNanos)
                                .max()
                                .orElse(0));
                here();
                return 0;
            }
            here();
            sayInText(
                    verdict instanceof Verdict.Unknown unknown
                            ? paint().unsure(
                                                    "no invariant is broken; the check of the"
                                                            + " clients' operations ended early: ")
                                    + unknown.reason()
                            : paint().good(
                                            "no violation: all operations are "
                                                    + Isolation.promiseOf(
                                                            cluster().history().header().model())));
            return 0;
        }
    }

    @Command(
            name = "speed",
            description = "Show or set how fast simulated time passes.",
            footer = {
                "",
                "Examples:",
                "  speed 0.1       ten times slower",
                "  speed 0         stop time"
            })
    public static final class Speed extends Verb {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "FACTOR",
                description = "simulated seconds per real second, 0 to 1000")
        @Nullable Double factor;

        @Override
        public Integer call() throws InterruptedException {
            LiveCluster up = cluster();
            if (!up.isSimulated()) {
                throw new UsageException("only simulated clusters can change their speed");
            }
            if (factor != null) {
                LiveCluster.checkSpeed(factor);
                up.setSpeed(factor);
            }
            if (isJson()) {
                json(Map.of("speed", up.speed()));
                return 0;
            }
            say(
                    up.speed() == 0
                            ? "time stands still between commands"
                            : up.speed() + " simulated seconds per second");
            return 0;
        }
    }
}
