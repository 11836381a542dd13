package raft.harness.subject;

import raft.harness.cluster.Cluster;
import raft.harness.faults.FaultKind.Family;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.system.ImageSource;
import raft.harness.system.SystemUnderTest;
import raft.harness.workload.Workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A store with a driver: a built-in one, or one from the user's jar. */
final class Store extends InContainers {
    private final String name;
    private final Installation lab;

    /** Only for questions. Each run gets an instance of its own. */
    private final SystemUnderTest driver;

    Store(Choice choice, String name, Installation lab) {
        super(choice);
        this.name = name;
        this.lab = lab;
        this.driver = lab.system(name);
    }

    @Override
    public String system() {
        return driver.name();
    }

    @Override
    public SubjectRunDefaults policy() {
        return SubjectRunDefaults.STORE.without(lacks());
    }

    @Override
    public Set<Family> lacks() {
        return driver.cannot().keySet();
    }

    @Override
    public String whyNot(String workload) {
        // A user's driver may have versions without declaring them. The self-test finds that out.
        return Subjects.whyNot(
                driver.name(),
                f -> driver.serves(f) || (f.equals(Workload.VERSIONS) && needsUserFiles()),
                workload);
    }

    @Override
    public String whyNotUnasked(String workload) {
        return Subjects.whyNot(driver.name(), driver::serves, workload);
    }

    @Override
    public void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {
        Images.ensure(driver.image(), progress);
    }

    @Override
    ImageNodes imageNodes() {
        return new DriverNodes(choice(), driver.whyNoVirtualTime(), _ -> lab.system(name));
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        return start(lab.system(name), setup);
    }

    @Override
    public Cluster attach(RunningCluster at, Path folder) {
        return FollowedCluster.live(at.asHost(), kind(), at.nodes())
                .withClients(lab.system(name), at.clients());
    }

    @Override
    public String identity() {
        int settings = name.indexOf('=') < 0 ? -1 : name.lastIndexOf(':', name.indexOf('='));
        return "system " + driver.name() + (settings < 0 ? "" : name.substring(settings));
    }

    @Override
    public boolean needsUserFiles() {
        return Files.exists(Path.of(name.split(":", 2)[0]));
    }

    @Override
    public ProgramParts parts() {
        Path here = Path.of("").toAbsolutePath();
        List<Path> paths = new ArrayList<>();
        if (needsUserFiles()) {
            Stream.of(name.split(":"))
                    .filter(part -> !part.isEmpty())
                    .map(here::resolve)
                    .forEach(paths::add);
        }
        ImageSource source = driver.image();
        if (source instanceof ImageSource.Folder built) {
            paths.add(built.folder());
        }
        return new ProgramParts(
                needsUserFiles() ? here : null,
                paths,
                source instanceof ImageSource.Named(String image) ? List.of(image) : List.of(),
                "");
    }
}
