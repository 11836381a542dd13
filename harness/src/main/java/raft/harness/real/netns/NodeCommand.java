package raft.harness.real.netns;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * How a node starts, once it is in its namespaces.
 *
 * @param log receives its output
 */
public record NodeCommand(List<String> words, Map<String, String> environment, Path log) {
    /** Above the node's own processes are unshare and {@link #FIRST}. */
    public static final int DEPTH = 2;

    /**
     * The first process of the namespace. It outlives a command that leaves its server in the
     * background, or that was asked to stop.
     */
    private static final String FIRST =
"""
cd "$1" || exit; shift
exec 3>&2 2>/dev/null
"$@" 2>&3 3>&-; status=$?
case $status in 0 | 143) while kill -0 -1; do sleep 0.05; done ;; esac
exit $status\
""";

    /** Returns the variables that every node inherits. */
    public static Map<String, String> inherited() throws IOException {
        Map<String, String> all = new HashMap<>(System.getenv());
        all.putAll(NodeUser.find().variables());
        return all;
    }

    /**
     * @param launcher the words to put before the node's command
     */
    static NodeCommand of(LocalNode node, List<String> launcher, Layout layout, Path log) {
        List<String> words =
                new ArrayList<>(
                        List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc"));
        words.addAll(List.of("bash", "--norc", "-c", FIRST, node.name(), layout.work().toString()));
        words.addAll(layout.user().forNodes());
        words.addAll(launcher);
        words.addAll(List.of("bash", "--norc", "-c", node.command()));
        Map<String, String> environment = new HashMap<>(layout.user().variables());
        // Otherwise a kill loses the last lines of a Python program.
        environment.put("PYTHONUNBUFFERED", System.getenv().getOrDefault("PYTHONUNBUFFERED", "1"));
        environment.put("PYTHONPATH", System.getenv().getOrDefault("PYTHONPATH", ""));
        environment.putAll(node.environment());
        environment.merge(
                "PYTHONPATH",
                LocalDisk.TOOLS + "/python",
                (own, hook) -> own.isEmpty() ? hook : hook + ":" + own);
        return new NodeCommand(words, environment, log);
    }

    /**
     * @param around puts the words into the command that enters the namespaces
     */
    public ProcessBuilder builder(UnaryOperator<List<String>> around) {
        ProcessBuilder builder =
                new ProcessBuilder(around.apply(words))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        return builder;
    }
}
