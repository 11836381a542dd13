package raft.shell.command;

import raft.harness.docker.engine.Engine;
import raft.harness.docker.engine.EngineException;

import java.util.Locale;

/** Says whether a test's nodes run in Docker or in the simulation. */
public enum ClusterKind {
    DOCKER,
    SIM;

    /** Returns whether Docker is running. */
    public static boolean hasEngine() {
        try (Engine engine = Engine.connect()) {
            return !engine.version().isEmpty();
        } catch (EngineException e) {
            return false;
        }
    }

    /** Returns the name as it is written on the command line and in results. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
