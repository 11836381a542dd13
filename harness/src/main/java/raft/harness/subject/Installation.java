package raft.harness.subject;

import raft.harness.run.PlantedBug;
import raft.harness.system.SystemUnderTest;

import java.nio.file.Path;

/** The parts of the lab that a subject needs from the disk. */
public interface Installation {
    /** The lab's own folder. */
    Path folder();

    /** The folder with the client kits. */
    default Path kits() {
        return folder().resolve("kit").toAbsolutePath().normalize();
    }

    Path nodeJar();

    /** The sources of our node, which planted bugs change. */
    Path nodeSources();

    /** The folder for the jar of our node with a planted bug. */
    Path plantedFolder(PlantedBug bug);

    /**
     * Returns a new instance of the driver that {@code --system} names.
     *
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    SystemUnderTest system(String name);
}
