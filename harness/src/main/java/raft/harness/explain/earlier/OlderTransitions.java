package raft.harness.explain.earlier;

import tools.jackson.databind.node.ObjectNode;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts a line of an older raft.jsonl, which has a change of role only as a sentence. */
public final class OlderTransitions {
    /** The old role or "start", the new role, and perhaps the cause. */
    private static final Pattern STEP =
            Pattern.compile("(?:start|(.*?)) -> (.*?)(?:: (.*))?", Pattern.DOTALL);

    private OlderTransitions() {}

    /** Adds the fields {@code before}, {@code after} and {@code cause} if they are missing. */
    public static void upgrade(ObjectNode line) {
        if (line.has("after") || !line.path("topic").asString("").equals("role")) {
            return;
        }
        Matcher step = STEP.matcher(line.path("words").asString(""));
        if (step.matches()) {
            line.put("before", step.group(1))
                    .put("after", step.group(2))
                    .put("cause", step.group(3));
        }
    }
}
