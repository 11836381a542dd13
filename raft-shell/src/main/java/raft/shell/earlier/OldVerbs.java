package raft.shell.earlier;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Translates the verbs of the shell in version 0.1.0. */
final class OldVerbs {
    /** All verbs that are no command of {@code ./raft} today. */
    static final Set<String> NAMES =
            Set.of(
                    ("cluster status log logs wait trace config get put cas delete append incr add"
                         + " enqueue dequeue acquire release keys partition cut isolate kill stop"
                         + " start restart pause resume faults heal loss delay clock disk inject"
                         + " transfer elect snapshot members workload scenario load step run back"
                         + " goto flight deliver drop dup fire fail first diff branch export")
                            .split(" ", -1));

    private static final String NUMBER = "[0-9]{1,12}";

    private OldVerbs() {}

    /**
     * @param oldScript whether to give the old meaning to lines that have another one today
     */
    static void translate(Line line, boolean oldScript) {
        cluster(line, oldScript);
        faults(line, oldScript);
        travel(line, oldScript);
    }

    private static void cluster(Line line, boolean oldScript) {
        switch (line.word(0)) {
            case "cluster" -> {
                switch (line.word(1)) {
                    case "up" -> line.rename("cluster up", "up").option("--plant", "--bug");
                    case "down" -> line.rename("cluster down", "down");
                    case "list" ->
                            line.rename("cluster list", "attach")
                                    .runBy(LookVerbs.ListClusters.class);
                    case "attach" ->
                            line.rename("cluster attach", "attach")
                                    .runBy(LookVerbs.AttachToOne.class);
                    default -> help(line, "cluster", "up");
                }
            }
            case "scenario" -> {
                switch (line.word(1)) {
                    case "list" -> line.rename("scenario list", "tour");
                    case "run" -> line.rename("scenario run", "tour").option("--pause", "--slow");
                    case "show" ->
                            line.rename("scenario show", "tour").runBy(LookVerbs.ShowTour.class);
                    default -> help(line, "scenario", "tour");
                }
            }
            case "status" -> {
                if (line.has("--watch") || line.has("--every")) {
                    line.isNow("status --watch", "watch").runBy(LookVerbs.RepeatedStatus.class);
                }
            }
            case "log" -> line.option("--from", "--since");
            case "logs" -> lines(line.rename("logs", "output"));
            case "trace" -> lines(line.option("--from", "--node"));
            case "config" -> line.rename("config", "members");
            case "diff" -> line.isNow("diff", "log").runBy(LookVerbs.Diff.class);
            case "get",
                    "put",
                    "cas",
                    "delete",
                    "append",
                    "incr",
                    "add",
                    "enqueue",
                    "dequeue",
                    "acquire",
                    "release" ->
                    line.option("--from", "--node");
            case "keys" -> {
                line.rename("keys", "get").option("--from", "--node").option("--limit", "--count");
                line.takeParameters().forEach(prefix -> line.add("--prefix=" + prefix));
            }
            case "workload" -> {
                if (line.word(1).equals("start")) {
                    line.replaceStart("workload start", "workload")
                            .isNow(
                                    "workload start",
                                    "workload "
                                            + (line.parameters().isEmpty()
                                                    ? "register"
                                                    : line.parameters().getFirst()))
                            .option("--operation-timeout", "--timeout");
                    if (line.parameters().isEmpty()) {
                        line.add("register");
                    }
                }
                if (line.isOld() || oldScript) {
                    line.runBy(LookVerbs.Workload.class);
                }
            }
            default -> {}
        }
    }

    private static void help(Line line, String old, String now) {
        if (line.asksForHelp()) {
            line.rename(old, now);
        }
    }

    private static void lines(Line line) {
        if (line.takeFlag("-fn")) {
            line.takeParameters().stream()
                    .map(word -> word.matches(NUMBER) ? "-n=" + word : word)
                    .forEach(line::add);
            line.add("-f");
        }
        line.option("--lines", "--count")
                .option("-n", "--count")
                .replaceWords("-n" + NUMBER, word -> "--count=" + word.substring(2));
    }

    private static void faults(Line line, boolean oldScript) {
        switch (line.word(0)) {
            case "partition" -> sides(line);
            case "cut" ->
                    line.isNow("cut", "partition")
                            .joinAround("->|--|<>")
                            .runBy(FaultVerbs.Cut.class);
            case "isolate" -> line.isNow("isolate", "partition").runBy(FaultVerbs.Isolate.class);
            case "restart" ->
                    line.note("'restart' is now 'kill' and 'start'")
                            .runBy(FaultVerbs.Restart.class);
            case "resume" -> line.isNow("resume", "start").runBy(FaultVerbs.Resume.class);
            case "start" -> {
                if (oldScript) {
                    line.runBy(FaultVerbs.StartUnlessPaused.class);
                }
            }
            case "loss" -> line.rename("loss", "packets loss").option("--on", "--node");
            case "delay" -> {
                List<String> given = line.parameters();
                if (given.size() == 1 && given.getFirst().matches("[0-9].*")) {
                    line.rename("delay", "packets delay")
                            .option("--on", "--node")
                            .replaceWords(".*\\+/-.*", word -> word.replace("+/-", "+-"));
                }
            }
            case "disk" -> {
                if (line.parameters().size() == 2 && line.parameters().contains("truncate")) {
                    line.add("100");
                }
                line.replaceWords("flip", _ -> "bit-flip").replaceWords("truncate", _ -> "log-end");
            }
            case "inject" -> {
                if (line.parameters().equals(List.of(OldCommands.TRUNCATE))) {
                    line.replaceWords(OldCommands.TRUNCATE, _ -> OldCommands.LOG_END);
                }
            }
            case "heal", "faults" -> {
                line.replaceWords("#" + NUMBER, word -> word.substring(1))
                        .replaceWords("(disk-)?truncate", _ -> OldCommands.LOG_END)
                        .replaceWords("disk-flip", _ -> "disk-bit-flip");
                if (line.word(0).equals("heal") && (oldScript || line.isOld())) {
                    line.runBy(FaultVerbs.HealIfAny.class);
                }
            }
            default -> {}
        }
    }

    /** Sides were separated by '/', and spaces meant nothing. */
    private static void sides(Line line) {
        String joined = String.join(" ", line.parameters());
        if (joined.contains("/") || joined.contains(", ") || joined.contains(" ,")) {
            line.takeParameters();
            Stream.of(joined.replace(" ", "").split("/", -1)).forEach(line::add);
            line.isNow("partition A / B", "partition A B");
        }
    }

    private static void travel(Line line, boolean oldScript) {
        switch (line.word(0)) {
            case "load" -> line.option("--plant", "--bug").option("--time", "--time-limit");
            case "flight" -> line.rename("flight", "pending");
            case "export" -> line.rename("export", "save");
            case "run" ->
                    line.note("'run' is now 'wait' or 'goto violation'")
                            .runBy(TravelVerbs.Run.class);
            case "first" -> {
                if (line.parameters().isEmpty()) {
                    line.add("violation");
                }
                if (line.parameters().equals(List.of("violation"))) {
                    line.replaceStart("first", "goto")
                            .isNow("first violation", "goto violation")
                            .runBy(TravelVerbs.FirstViolation.class);
                }
            }
            case "why" -> {
                if (line.parameters().equals(List.of("violation"))) {
                    line.isNow("why violation", "why").takeParameters();
                }
            }
            case "goto" -> {
                if (oldScript) {
                    line.replaceWords(NUMBER, seconds -> seconds + "s");
                }
            }
            case "deliver", "drop", "dup" -> line.replaceWords(NUMBER, number -> "m" + number);
            case "fire" ->
                    line.rename("fire", "deliver")
                            .replaceWords(NUMBER, number -> "t" + number)
                            .runBy(TravelVerbs.Fire.class);
            case "fail" ->
                    line.rename("fail", "drop")
                            .replaceWords(NUMBER, number -> "d" + number)
                            .runBy(TravelVerbs.Fail.class);
            case "sim" -> {
                if (line.word(1).equals("speed")) {
                    line.rename("sim speed", "speed");
                }
            }
            default -> {}
        }
    }
}
