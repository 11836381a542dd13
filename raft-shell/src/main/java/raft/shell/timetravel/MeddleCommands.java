package raft.shell.timetravel;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.Steppable.Sort;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.command.DurationOption;
import raft.shell.live.UsageException;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Verbs that list the pending events of a simulated cluster and change a single one. */
public final class MeddleCommands {
    private MeddleCommands() {}

    @Command(
            name = "pending",
            description = "List what can happen next: messages, timers and fsyncs.",
            footer = {
                "",
                "An event's label starts with m for a message, t for a timer, d for a disk, c for"
                        + " a client, f for a fault, and o for anything else.",
                "",
                "Examples:",
                "  pending",
                "  pending n2           only events of n2"
            })
    public static final class Pending extends TravelCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NODE",
                description = "only events of this node")
        @Nullable String node;

        @Option(
                names = "--count",
                paramLabel = "N",
                defaultValue = "20",
                description = "number of events (default: 20)")
        int count;

        @Option(names = "--all", description = "also list the timeouts of clients")
        boolean all;

        private static boolean isClientTimeout(Occurrence event) {
            return event.errand() == Steppable.Errand.CLIENT_TIMEOUT;
        }

        @Override
        protected int go() throws InterruptedException {
            requireAtLeast("--count", count, 0);
            String only = node == null ? null : node(node);
            List<Occurrence> pending =
                    cluster().travel(travel -> travel.world().pending()).stream()
                            .filter(event ->
                                    (only == null
                                                    || only.equals(event.node())
                                                    || only.equals(event.from()))
                                            && (all || !isClientTimeout(event)))
                            .toList();
            long now = cluster().travel(Travel::nowNanos);
            LongFunction<String> clients = cluster().clientNames();
            if (isJson()) {
                json(pending.stream().map(event -> object(event, now, clients)).toList());
                return 0;
            }
            for (Occurrence event : pending.subList(0, Math.min(count, pending.size()))) {
                say(
                        wrap(
                                String.format(
                                        Locale.ROOT,
                                        "%-8s +%-9s %s",
                                        label(event),
                                        millis(event.timeNanos() - now),
                                        event.what(clients))));
            }
            if (pending.size() > count) {
                say(paint().dim("… and " + (pending.size() - count) + " more"));
            }
            return 0;
        }
    }

    private static Map<String, Object> object(
            Occurrence event, long nowNanos, LongFunction<String> clients) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("pending", label(event));
        object.put("inMillis", (event.timeNanos() - nowNanos) / 1e6);
        object.put("node", event.node());
        object.put("from", event.from());
        object.put("what", event.what(clients));
        return object;
    }

    public static String label(Occurrence event) {
        String letter =
                switch (event.sort()) {
                    case MESSAGE -> "m";
                    case TIMER -> "t";
                    case DISK -> "d";
                    case CLIENT -> "c";
                    case FAULT -> "f";
                    case OTHER -> "o";
                };
        return letter + event.sequence();
    }

    /** The argument that selects the next message to arrive. */
    public static final String NEXT = "next";

    /** Matches "n1->n3", which selects the next message on that link. */
    private static final Pattern LINK = Pattern.compile("([A-Za-z0-9_.-]+)->([A-Za-z0-9_.-]+)");

    private static final Pattern LABEL = Pattern.compile("[a-z]([0-9]{1,12})");

    /** Changes what happens to one pending event. */
    abstract static class Meddle extends TravelCommand {
        @Parameters(
                index = "0",
                paramLabel = "EVENT",
                description =
                        "a label such as m57 (see 'pending'), 'next' (the next message), or n1->n3"
                                + " (the next on that link)")
        String which = "";

        /** Returns the change, or null if the command cannot change this sort of event. */
        abstract @Nullable Act act(Occurrence event);

        /** Describes the change in a few words. */
        abstract String done(Occurrence event);

        @Override
        protected final int go() throws InterruptedException {
            Predicate<Occurrence> isMeant = isMeant();
            String typed = typed();
            Occurrence event =
                    cluster()
                            .travel(travel -> {
                                Occurrence found =
                                        travel.world().pending().stream()
                                                .filter(isMeant)
                                                .findFirst()
                                                .orElseThrow(this::notPending);
                                Act act = act(found);
                                if (act == null || !travel.decide(typed, act)) {
                                    throw new UsageException(
                                            "'" + name() + "' cannot change " + which);
                                }
                                return found;
                            });
            if (isJson()) {
                json(Map.of("done", done(event), "what", what(event)));
            } else {
                say(fit(done(event) + ": " + what(event)));
            }
            return tellBroken() ? 1 : 0;
        }

        private UsageException notPending() {
            return new UsageException(
                    "no pending event matches '" + which + "'; 'pending' lists the events");
        }

        private Predicate<Occurrence> isMeant() {
            Matcher link = LINK.matcher(which);
            Matcher label = LABEL.matcher(which);
            if (link.matches()) {
                return event ->
                        event.sort() == Sort.MESSAGE
                                && link.group(1).equals(event.from())
                                && link.group(2).equals(event.node());
            }
            if (label.matches()) {
                long number = Long.parseLong(label.group(1));
                return event -> event.sequence() == number;
            }
            return event -> which.equals(NEXT) && event.sort() == Sort.MESSAGE;
        }
    }

    @Command(
            name = "deliver",
            description = "Make a pending event happen now: a message arrives, a timer fires.",
            footer = {"", "Examples:", "  deliver m57", "  deliver t9"})
    public static final class Deliver extends Meddle {
        @Override
        Act act(Occurrence event) {
            return new Act.Hasten(event.sequence());
        }

        @Override
        String done(Occurrence event) {
            return event.sort() == Sort.MESSAGE ? "delivered" : "happened";
        }
    }

    @Command(
            name = "drop",
            description = "Lose a pending message, or make a pending fsync fail.",
            footer = {
                "",
                "After a failed fsync, the node halts and loses its unsynced data. 'start' restarts"
                        + " the node.",
                "",
                "Examples:",
                "  drop m57",
                "  drop next      the message that would arrive next",
                "  drop n1->n3    the next message from n1 to n3",
                "  drop d12       an fsync"
            })
    public static final class Drop extends Meddle {
        /**
         * A failed fsync counts as a fault. Its id is this number plus the sequence number of the
         * event.
         */
        private static final long FIRST_FAULT_ID = 1_000_000;

        @Override
        @Nullable Act act(Occurrence event) {
            return switch (event.sort()) {
                case MESSAGE -> new Act.Drop(event.sequence());
                case DISK ->
                        new Act.FailSync(
                                event.sequence(),
                                Travel.halted(
                                        FIRST_FAULT_ID + event.sequence(),
                                        String.valueOf(event.node())));
                default -> null;
            };
        }

        @Override
        String done(Occurrence event) {
            return event.sort() == Sort.DISK ? "failed" : "dropped";
        }
    }

    @Command(
            name = "dup",
            description = "Make a pending message arrive twice.",
            footer = {"", "Example:  dup m57"})
    public static final class Dup extends Meddle {
        @Override
        Act act(Occurrence event) {
            return new Act.Duplicate(event.sequence());
        }

        @Override
        String done(Occurrence event) {
            return "arrives twice";
        }
    }

    @Command(
            name = "delay",
            description = "Make a pending message arrive later.",
            footer = {"", "Examples:", "  delay m57 200ms", "  delay next 20ms"})
    public static final class Delay extends Meddle {
        @Parameters(
                index = "1",
                paramLabel = "DURATION",
                converter = DurationOption.class,
                description = "how much later")
        Duration later = Duration.ZERO;

        @Override
        Act act(Occurrence event) {
            return new Act.Delay(event.sequence(), later.toNanos());
        }

        @Override
        String done(Occurrence event) {
            return "delayed by " + later.toMillis() + " ms";
        }
    }
}
