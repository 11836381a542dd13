package raft.harness.real.compose;

import java.util.List;

/** Says on which port each tested service listens for clients. */
public interface ServicePorts {
    /**
     * @param services their names, in alphabetical order
     */
    int of(List<String> services, int index);
}
