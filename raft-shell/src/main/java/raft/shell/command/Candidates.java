package raft.shell.command;

import raft.checker.model.Models;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.run.PlantedBug;
import raft.harness.workload.Workloads;

import java.util.Iterator;
import java.util.stream.Stream;

/** Values that completion offers for options, in the shell and in the script for bash and zsh. */
public final class Candidates {
    private Candidates() {}

    /** Ids of the planted bugs. */
    public static final class Bugs implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return PlantedBug.ids().iterator();
        }
    }

    /** Workloads by name. */
    public static final class WorkloadNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Workloads.offered().iterator();
        }
    }

    /** Models that a history can be checked against. */
    public static final class ModelNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Models.names().iterator();
        }
    }

    /** Names of faults: "all" and "none", then families, kinds and recipes. */
    public static final class Faults implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            Stream<String> families =
                    Stream.of(FaultKind.Family.values()).map(FaultKind.Family::label);
            return Stream.concat(
                            Stream.of("all", "none"), Stream.concat(families, FaultChoice.names()))
                    .distinct()
                    .iterator();
        }
    }
}
