package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.UserClient;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.UnpackedImage;
import raft.harness.real.host.Forwarding;
import raft.harness.system.SystemUnderTest;
import raft.harness.virtual.scheduled.SandboxClient;
import raft.harness.virtual.scheduled.Service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The nodes of a subject in containers, as the scheduler can run them. Thread-safe. */
interface ImageNodes {
    /**
     * One cluster of them.
     *
     * @param user null if the system has a driver
     * @param projects the folders with the project's names and .proto files
     * @param forwarding null if a node's 127.0.0.1 leads only to itself
     */
    record Lineup(
            List<Service> services,
            SystemUnderTest system,
            @Nullable UserClient user,
            List<Path> projects,
            Forwarding.@Nullable Mode forwarding,
            long startupMillis) {}

    /** Returns what they need that cannot be simulated, or "". */
    String obstacle() throws IOException;

    /** Returns the nodes' containers. The first call builds and unpacks their images. */
    Collection<ContainerSpec> containers(Consumer<String> progress) throws IOException;

    /** Returns the digest that a plan saves for the image of a node. */
    default String digest(UnpackedImage image) throws IOException {
        return image.identity().digest();
    }

    /** Returns the clients. The first call builds and unpacks their image. */
    SandboxClient client(Consumer<String> progress) throws IOException;

    Lineup lineup(Setup setup) throws IOException;
}
