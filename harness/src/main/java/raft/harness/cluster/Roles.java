package raft.harness.cluster;

import java.util.Locale;

/** Translates the roles that programs report into the lab's names. */
public final class Roles {
    private Roles() {}

    /** Returns the lab's name for a usual spelling of a role. Other words become lower case. */
    public static String named(String reported) {
        String lower = reported.toLowerCase(Locale.ROOT);
        return switch (lower.replaceAll("^state|[-_ ]", "")) {
            case "leader" -> "leader";
            case "follower" -> "follower";
            case "candidate" -> "candidate";
            case "precandidate", "prevote", "prevoting", "prevotecandidate", "prospective" ->
                    "pre-candidate";
            default -> lower;
        };
    }
}
