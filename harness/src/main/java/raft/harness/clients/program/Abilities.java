package raft.harness.clients.program;

import tools.jackson.databind.JsonNode;

/**
 * The lab extends Maelstrom's protocol. This record says which parts of the extension a program
 * supports. The program reports them in its init_ok message.
 *
 * @param extension whether it accepted the extension at all; if so, each message to the program
 *     also carries the time
 * @param steps whether it acts only when it receives a line, which makes virtual time possible
 * @param disk whether it keeps its state in the folder that the lab gave it
 * @param reuse whether another init makes it forget everything but its disk
 * @param retries whether a write takes effect at most once, however often a client sends it
 */
public record Abilities(
        boolean extension, boolean steps, boolean disk, boolean reuse, boolean retries) {
    public Abilities(boolean extension, boolean steps, boolean disk, boolean reuse) {
        this(extension, steps, disk, reuse, false);
    }

    public Abilities(boolean extension, boolean steps, boolean disk) {
        this(extension, steps, disk, false);
    }

    /** A plain Maelstrom program, which does not support the extension. */
    public static final Abilities NONE = new Abilities(false, false, false);

    public static Abilities of(JsonNode initOk) {
        JsonNode lab = initOk.path("lab");
        return lab.isObject()
                ? new Abilities(
                        true,
                        lab.path("steps").asBoolean(false),
                        lab.path("disk").asBoolean(false),
                        lab.path("reuse").asBoolean(false),
                        lab.path("retries").asBoolean(false))
                : NONE;
    }

    /** Tells the user whether time is virtual or real, and what a seed repeats. */
    public String words() {
        return steps
                ? "in the simulator: a seed repeats the run"
                : "in real time: only the fault schedule repeats";
    }
}
