package raft.harness.cluster;

/**
 * A cluster that belongs to another process. Only that process can inject faults, because only it
 * knows how to heal them.
 */
public interface Guest {
    /**
     * The run that a guest follows.
     *
     * @param pid the process that started it; 0 for a run that is played from its files
     * @param record the run's folder, or "" if unknown
     */
    record Host(String run, long pid, String record) {
        /** Says why a guest cannot inject faults. */
        public String whyNoFaults() {
            return pid == 0
                    ? "this run is over; you are looking at its recording"
                    : "process "
                            + pid
                            + " started this cluster and controls its faults; inject and heal them"
                            + " there";
        }
    }

    Host host();
}
