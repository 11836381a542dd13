package raft.shell.earlier;

import raft.shell.WhyCommand;
import raft.shell.subject.SystemLoader;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Translates the commands of {@code ./raft} in version 0.1.0. */
final class OldCommands {
    static final String TRUNCATE = "disk-truncate";
    static final String LOG_END = "disk-log-end";

    private OldCommands() {}

    static void translate(Line line) {
        switch (line.word(0)) {
            case "test" -> test(line);
            case "check" -> check(line);
            case "history" -> history(line);
            case "nightly" -> nightly(line);
            case "sim" -> sim(line);
            case "serve" -> line.option("--histories", "--store");
            case "bench" -> line.rename("bench", "dev bench");
            case "call" -> line.rename("call", "client").option("--nodes", "--endpoints");
            default -> {}
        }
    }

    private static void test(Line line) {
        line.option("--time", "--time-limit")
                .option("--plant", "--bug")
                .option("--operation-timeout", "--timeout")
                .option("--check-time", "--check-timeout")
                .option("--histories", "--store");
        if (line.values("--cluster").equals(List.of("auto"))) {
            line.note("'--cluster auto' is the default").take("--cluster");
        }
        for (String megabytes : line.take("--data-megabytes")) {
            line.isNow("--data-megabytes", "--disk-size");
            if (!megabytes.equals("0")) {
                line.add("--disk-size=" + megabytes + "m");
            }
        }
        faults(line);
        system(line);
    }

    private static void faults(Line line) {
        if (line.values("--faults").stream().anyMatch(list -> list.contains(TRUNCATE))) {
            line.take("--faults")
                    .forEach(list -> line.add("--faults=" + list.replace(TRUNCATE, LOG_END)));
            line.isNow(TRUNCATE, LOG_END);
        }
    }

    private static void system(Line line) {
        List<String> paths = line.take("--system-path");
        List<String> settings = new ArrayList<>(line.take("--system-option"));
        if (paths.isEmpty() && settings.isEmpty()) {
            return;
        }
        line.isNow(
                paths.isEmpty() ? "--system-option K=V" : "--system-path JAR",
                paths.isEmpty() ? "--system NAME:K=V" : "--system JAR[:K=V]");
        List<String> names = line.take("--system");
        if (names.isEmpty() || names.getLast().equals(SystemLoader.OURS)) {
            return;
        }
        String system = names.getLast();
        if (!paths.isEmpty() && !isBuiltIn(system, paths.getLast())) {
            settings.addFirst(SystemLoader.DRIVER + "=" + system);
            system = paths.getLast();
        }
        line.add(
                "--system="
                        + system
                        + (settings.isEmpty() ? "" : ":" + String.join(",", settings)));
    }

    /** A driver on the path had priority over the one built-in system. */
    private static boolean isBuiltIn(String name, String path) {
        try {
            return name.equals("etcd")
                    && SystemLoader.drivers(path).stream()
                            .noneMatch(one -> one.name().equals(name));
        } catch (IllegalArgumentException e) {
            return false; // The command says what is wrong with the path.
        }
    }

    private static void check(Line line) {
        line.option("--time-budget", "--timeout")
                .option("--memory-budget", "--memory")
                .option("--linearization", "--show-order");
        if (line.takeFlag("--stream")) {
            line.note("'--stream' is now automatic");
        }
    }

    private static void history(Line line) {
        line.option("--histories", "--store")
                .option("--plant", "--bug")
                .option("--limit", "--count")
                .option("--from", "--since")
                .option("--to", "--until")
                .option("--time-budget", "--timeout");
        switch (line.word(1)) {
            case "stats" -> line.rename("history stats", "history show --stats");
            case "timeline" ->
                    line.rename("history timeline", "history show --timeline")
                            .replaceStart("history show", "history show --by-process");
            case "explain" -> {
                // Inside the shell, 'why' alone would be the verb.
                line.rename("history explain", "why").runBy(WhyCommand.class);
                if (line.parameters().isEmpty()) {
                    line.add("latest");
                }
            }
            case "export" -> export(line);
            default -> {}
        }
    }

    private static void export(Line line) {
        String format = String.join(",", line.values("--format")).toLowerCase(Locale.ROOT);
        if (format.equals("chrome")) {
            line.isNow("--format chrome", "--format perfetto").take("--format");
            line.add("--format=perfetto");
        }
        if (Set.of("shiviz", "mermaid").contains(format)) {
            line.take("--format");
            line.replaceStart("history export", "history " + format)
                    .note("'--format perfetto' now draws a history")
                    .runBy(Diagrams.class);
        }
        boolean isText = Set.of("edn", "jepsen-log", "shiviz", "mermaid").contains(format);
        if (isText && !line.has("--file") && line.values("--output").contains("json")) {
            line.note("'--output json' has no effect with '--format " + format + "'")
                    .take("--output");
        }
    }

    private static void nightly(Line line) {
        line.option("--histories", "--store")
                .option("--workloads", "--workload")
                .option("--time", "--time-limit")
                .option("--clusters", "--cluster");
        List<String> kinds = List.of(String.join(",", line.values("--cluster")).split(",", -1));
        if (kinds.contains("auto")) {
            line.note("'--cluster auto' is the default").take("--cluster");
            if (kinds.contains("docker")) {
                line.add("--cluster=sim,docker");
            }
        }
        faults(line);
        if (line.values("--score").stream().anyMatch(value -> value.matches("[0-9.].*"))) {
            line.add(TimedScoreNightly.OPTION + "=" + line.take("--score").getLast())
                    .isNow("--score DURATION", "--score")
                    .runBy(TimedScoreNightly.class);
        }
    }

    private static void sim(Line line) {
        String command = line.word(1);
        if (command.equals("speed")) {
            return;
        }
        line.option("--time", "--time-limit").option("--plant", "--bug");
        switch (command) {
            case "seeds" -> {
                line.rename("sim seeds", "sim run")
                        .option("--from", "--seed")
                        .option("--histories", "--store")
                        .runBy(OldSim.class);
                if (!line.has("--count") && !line.has("--budget")) {
                    line.add("--count=1000");
                }
            }
            case "minimise" -> {
                line.rename("sim minimise", "sim shrink")
                        .option("--seconds", "--budget")
                        .option("--out", "--file");
                if (!line.has("--file")) {
                    line.add("--file=scenario.json");
                }
            }
            case "replay" -> {
                if (line.takeFlag("--quiet")) {
                    line.note("'--quiet' is now the default");
                } else if (line.isOld() && !line.has("--events")) {
                    line.add("--events");
                }
                if (line.isOld()) {
                    line.runBy(OldSim.class);
                }
            }
            case "score" -> {
                line.option("--bugs", "--bug").option("--seeds", "--count");
                if (line.has("--seconds")) {
                    line.note("'--budget' now limits the time of 'sim score'");
                }
                if (line.has("--minimise")) {
                    line.isNow("--minimise 0", "--no-shrink");
                }
                if (line.isOld()) {
                    line.runBy(OldSim.class);
                }
            }
            case "mutants" ->
                    line.note("'sim score' now measures what the simulator finds")
                            .runBy(OldSim.class);
            default -> {}
        }
    }
}
