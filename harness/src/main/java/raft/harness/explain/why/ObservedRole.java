package raft.harness.explain.why;

/**
 * A node's role from some moment on.
 *
 * @param micros since the start of the run
 * @param role "leader", "follower", …, "down" if the node did not answer, or "" if it does not
 *     report its role
 * @param term 0 if unknown
 * @param sampled whether the lab only asked the node at this time, so that the change happened
 *     earlier
 */
public record ObservedRole(long micros, String role, long term, boolean sampled) {
    public boolean isLeader() {
        return role.equals("leader");
    }

    /** Returns whether the lab asked the node, but learned nothing. */
    boolean isSilence() {
        return sampled && (role.equals("down") || role.isEmpty());
    }
}
