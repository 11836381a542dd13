package raft.shell.command;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;

import java.util.function.Consumer;

/** Says whether a test's nodes run in Docker or in the simulation. */
public enum ClusterOption {
    DOCKER,
    SIM;

    /** Returns why the lab cannot use a Docker engine, or null if it can. */
    public static @Nullable EngineException engineProblem() {
        try (var _ = Engine.connect()) {
            return null;
        } catch (EngineException e) {
            return e;
        }
    }

    /**
     * Returns a few words that say why the nodes are simulated.
     *
     * @param details first receives the cause and the remedy, unless Docker is simply not running
     */
    public static String whySimulated(EngineException problem, Consumer<String> details) {
        if (problem instanceof EngineException.NotRunning) {
            return "Docker is not running";
        }
        details.accept(String.valueOf(problem.getMessage()));
        return "Docker cannot be used";
    }

    public ClusterKind kind() {
        return this == DOCKER ? ClusterKind.DOCKER : ClusterKind.SIM;
    }

    /** Returns the name as it is written on the command line and in results. */
    @Override
    public String toString() {
        return kind().label();
    }
}
