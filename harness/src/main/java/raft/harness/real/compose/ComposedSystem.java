package raft.harness.real.compose;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientSystem;
import raft.harness.clients.program.UserClient;
import raft.harness.support.files.FileTools;
import raft.harness.system.Deployment;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The services of a Compose file, tested as they are. The user's client program forwards the
 * operations to them.
 *
 * <p>The user's own containers and volumes are not touched: each run has new ones.
 */
public final class ComposedSystem extends ClientSystem implements Deployment {

    private final Compose compose;

    private final ComposeFile file;
    private final Map<String, Draft> drafts;

    private Path folder = Path.of("");

    private Consumer<String> remarks = _ -> {};

    /** Null if a draft's copies of writable mounts are deleted at once. */
    private @Nullable Path copies;

    /**
     * Reads the Compose file.
     *
     * @param services names of the services to test; empty for all
     * @param port the port that clients use; null for the first one that a service publishes
     * @throws IOException if these services cannot be tested; the message is one sentence
     */
    public ComposedSystem(
            Path source, List<String> services, @Nullable ServicePorts port, UserClient user)
            throws IOException {
        super(nameOf(source), user);
        this.compose = Compose.find();

        this.file = ComposeFile.read(compose, source, services, port);
        this.drafts = Map.of();
    }

    /** Creates one more cluster of the same services. The drafts may be empty. */
    public ComposedSystem(ComposedSystem same, UserClient user, Map<String, Draft> drafts) {
        super(same.name(), user);
        this.compose = same.compose;
        this.file = new ComposeFile(same.file, drafts);
        this.drafts = drafts;
    }

    @Override
    public Map<String, Draft> knownDrafts() {
        return drafts;
    }

    /**
     * Prepares a run.
     *
     * @param runFolder for the files of this run
     * @param functions the workload's operations
     * @param progress receives sentences for the user
     */
    public void record(Path runFolder, List<String> functions, Consumer<String> progress) {
        user.record(runFolder, functions, progress);
        folder = runFolder;
        remarks = progress;
    }

    /** From now on, the sources of a draft's mounts stay in this folder. */
    public void draftsIn(Path scratch) {
        folder = scratch;
        copies = scratch.resolve("mounts");
    }

    public ComposeFile file() {
        return file;
    }

    /** Gives each tested service a volume at this path, unless it has one. */
    public void keepsFilesIn(String path) {
        file.addVolume(path);
    }

    /** Returns the names of services that are not tested, but that the tested ones depend on. */
    public Set<String> helpers() {
        return file.helpers();
    }

    /**
     * Returns the name of the Compose file's folder, which is also Compose's default project name.
     */
    private static String nameOf(Path source) {
        Path parent = source.toAbsolutePath().normalize().getParent();
        Path name = parent == null ? null : parent.getFileName();
        return name == null ? "compose" : name.toString();
    }

    @Override
    public ImageSource image() {
        return new ImageSource.Deployed(this);
    }

    @Override
    public SortedMap<String, Host> hosts() {
        return file.hosts();
    }

    @Override
    public Set<Integer> otherPorts() {
        return user.otherPorts();
    }

    @Override
    public void published(String node, Map<Integer, InetSocketAddress> ports) throws IOException {
        user.published(node, ports);
    }

    @Override
    public Set<String> draft(Site site) throws IOException {
        Path draft = Files.createTempDirectory(folder, "draft");
        try {
            compose(
                    site,
                    Files.writeString(
                            draft.resolve("compose.json"),
                            file.draft(site, copies == null ? draft : copies)),
                    "--no-start");
        } finally {
            FileTools.deleteTree(draft);
        }
        return Stream.concat(hosts().keySet().stream(), helpers().stream())
                .collect(Collectors.toSet());
    }

    @Override
    public void start(Site site, Map<String, Fitting> fittings, VolumeHandover handover)
            throws IOException {
        if (!file.leftOut().isEmpty()) {
            remarks.accept(
                    "left out, because their profiles are not enabled: "
                            + String.join(", ", file.leftOut()));
        }
        Path made =
                Files.writeString(
                        folder.resolve("compose.json"),
                        file.forRun(site, fittings, folder.resolve("mounts")));
        Map<String, List<VolumeOwner>> owners = file.volumeOwners();
        if (!owners.isEmpty()) {
            compose(site, made, "--no-start");
        }
        for (Map.Entry<String, List<VolumeOwner>> service : owners.entrySet()) {
            handover.apply(site.container(service.getKey()), service.getValue());
        }
        compose(site, made, "-d");
    }

    private void compose(Site site, Path made, String option) throws IOException {
        String project = site.prefix().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
        Map<String, String> environment =
                new HashMap<>(Map.of("DOCKER_HOST", site.engine().toString()));
        if (!site.hasBuildKit()) {
            // Otherwise Compose pulls BuildKit's image, and leaves a container of it running.
            environment.put("DOCKER_BUILDKIT", "0");
        }
        try {
            String output =
                    compose.run(
                            environment,
                            List.of("-p", project, "-f", made.toString(), "up", option));
            assert output != null;
        } catch (IOException e) {
            throw new IOException("Compose could not start the services: " + e.getMessage(), e);
        }
    }
}
