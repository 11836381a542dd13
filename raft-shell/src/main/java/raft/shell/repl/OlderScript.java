package raft.shell.repl;

import java.nio.file.Path;
import java.util.List;

/** Converts the scripts that version 0.1.0 has saved, which have the verbs of that version. */
final class OlderScript {
    private static final String FIRST_COMMENT = "# Repeats what was done by hand, event by event.";

    private record Rewrite(String pattern, String replacement) {}

    /** Each pattern matches a whole line, so the values of requests stay as they are. */
    private static final List<Rewrite> REWRITES =
            List.of(
                    new Rewrite("cluster (up.*|down)", "$1"),
                    new Rewrite("((?:up|load) .*)--plant (.*)", "$1--bug $2"),
                    new Rewrite("(load .*)--time (.*)", "$1--time-limit $2"),
                    new Rewrite("((?:try )?(?:get|put) .*) --from (\\S+)", "$1 --node $2"),
                    new Rewrite("cut (\\S+?) *-> *(\\S+)", "partition $1->$2"),
                    new Rewrite("cut (\\S+?) *(?:--|<>) *(\\S+)", "partition $1 $2"),
                    new Rewrite("isolate (.*)", "partition $1"),
                    new Rewrite("resume (.*)", "start $1"),
                    new Rewrite("((?:loss|delay) [0-9]\\S*)", "packets $1"),
                    new Rewrite("(packets delay .*)\\+/-(.*)", "$1+-$2"),
                    new Rewrite("(disk \\S+) flip", "$1 bit-flip"),
                    new Rewrite("(disk \\S+) truncate", "$1 log-end 100"),
                    new Rewrite("inject disk-truncate", "inject disk-log-end"),
                    new Rewrite("((?:try )?heal) #([0-9]+)", "$1 $2"),
                    new Rewrite("(deliver|drop|dup) ([0-9]+)", "$1 m$2"),
                    new Rewrite("fire t?([0-9]+)", "deliver t$1"),
                    new Rewrite("fail d?([0-9]+).*", "drop d$1"));

    private OlderScript() {}

    /** Returns the lines of any other script unchanged. */
    static List<String> upgraded(Path file, List<String> lines) {
        String first = lines.isEmpty() ? "" : lines.getFirst();
        // The script in the folder of a session had no comment.
        boolean isOlder =
                first.equals(FIRST_COMMENT)
                        || (file.endsWith("session.raft") && first.startsWith("cluster up "));
        return isOlder ? lines.stream().map(OlderScript::upgraded).toList() : lines;
    }

    private static String upgraded(String line) {
        String now = line;
        for (Rewrite rewrite : REWRITES) {
            now = now.replaceFirst("^" + rewrite.pattern + "$", rewrite.replacement);
        }
        return now;
    }
}
