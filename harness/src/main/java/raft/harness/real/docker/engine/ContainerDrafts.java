package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse.Mount;

import raft.harness.system.Deployment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates containers of a {@link Deployment} that never start, and inspects them. That shows how to
 * prepare the real ones for clock and disk faults, because a container's command and volumes may
 * come from its image.
 */
public final class ContainerDrafts {
    private ContainerDrafts() {}

    /** Returns the draft of each service. The images that this builds belong to the given run. */
    public static Map<String, Deployment.Draft> of(
            Engine engine, Deployment deployment, String runId) throws IOException {
        return inspect(engine, deployment, site(engine, runId));
    }

    private static Deployment.Site site(Engine engine, String runId) {
        return new Deployment.Site(
                engine.host(),
                Containers.prefix(runId),
                Owner.here(runId).labels(),
                Map.of(),
                !engine.isPodman());
    }

    /**
     * Returns each service as a {@link Sandbox} needs it. Only the unpacked images stay in the
     * engine.
     */
    public static Map<String, ContainerSpec> specs(
            Deployment deployment, String id, Consumer<String> progress) throws IOException {
        try {
            return Engine.with(engine -> specs(engine, deployment, id, progress));
        } finally {
            Cleaner.removeRuns(List.of(id));
        }
    }

    private static Map<String, ContainerSpec> specs(
            Engine engine, Deployment deployment, String id, Consumer<String> progress)
            throws IOException {
        Map<String, InspectContainerResponse> containers =
                create(engine, deployment, site(engine, id));
        List<String> used = usedVolumes(containers);
        var images = new UnpackedImages(engine, progress);
        Map<String, ContainerSpec> specs = new TreeMap<>();
        for (Map.Entry<String, InspectContainerResponse> service : containers.entrySet()) {
            InspectContainerResponse container = service.getValue();
            String tag = String.valueOf(container.getConfig().getImage());
            UnpackedImage image =
                    images.ensure(
                            Cleaner.BUILT_FOR_RUN.matcher(tag).matches()
                                    ? "of " + service.getKey()
                                    : tag,
                            container.getImageId());
            specs.put(
                    service.getKey(),
                    ContainerSpec.of(
                            image, container, volume -> Collections.frequency(used, volume) > 1));
        }
        return specs;
    }

    private static Map<String, InspectContainerResponse> create(
            Engine engine, Deployment deployment, Deployment.Site site) throws IOException {
        Map<String, InspectContainerResponse> containers = new TreeMap<>();
        for (String service : deployment.draft(site)) {
            containers.put(
                    service, engine.commands().inspectContainerCmd(site.container(service)).exec());
        }
        containers.values().parallelStream()
                .forEach(one ->
                        engine.commands()
                                .removeContainerCmd(one.getId())
                                .withRemoveVolumes(true)
                                .exec());
        return containers;
    }

    private static List<String> usedVolumes(Map<String, InspectContainerResponse> containers) {
        return containers.values().stream()
                .flatMap(ContainerDrafts::volumes)
                .map(Mount::getName)
                .toList();
    }

    private static Map<String, Deployment.Draft> inspect(
            Engine engine, Deployment deployment, Deployment.Site site) throws IOException {
        Map<String, InspectContainerResponse> containers = create(engine, deployment, site);
        List<String> used = usedVolumes(containers);
        Map<String, Deployment.Draft> drafts = new TreeMap<>();
        containers.forEach((service, container) -> drafts.put(service, draft(container, used)));
        return drafts;
    }

    /** A volume that several services share is not the disk of one node. */
    private static Deployment.Draft draft(
            InspectContainerResponse container, List<String> usedVolumes) {
        List<String> paths =
                volumes(container)
                        .filter(mount -> Boolean.TRUE.equals(mount.getRW()))
                        .filter(mount -> Collections.frequency(usedVolumes, mount.getName()) == 1)
                        .map(mount -> Objects.requireNonNull(mount.getDestination()).getPath())
                        .toList();
        return new Deployment.Draft(
                Objects.requireNonNull(container.getConfig().getImage()),
                Containers.command(container.getConfig()),
                paths);
    }

    /** Returns the changes for each node. */
    static Map<String, Deployment.Fitting> fit(
            Engine engine, Deployment deployment, Deployment.Site site, Fittings fittings)
            throws IOException {
        Map<String, Deployment.Draft> drafts =
                deployment.knownDrafts().isEmpty()
                        ? inspect(engine, deployment, site)
                        : deployment.knownDrafts();
        Map<String, Deployment.Fitting> result = new TreeMap<>();
        for (String node : deployment.hosts().keySet()) {
            Deployment.Draft draft = Objects.requireNonNull(drafts.get(node));
            Map<String, String> volumes = new TreeMap<>();
            for (String path : fittings.needsVolumes() ? draft.volumes() : List.<String>of()) {
                String volume = site.container(node) + "-files" + volumes.size();
                if (!fittings.createOnLoop(node, volume)) {
                    engine.commands()
                            .createVolumeCmd()
                            .withName(volume)
                            .withLabels(site.labels())
                            .exec();
                }
                fittings.keepsFiles(node, path, volume);
                volumes.put(path, volume);
            }
            List<String> command = new ArrayList<>(fittings.launcher(node, draft.image()));
            if (!command.isEmpty()) {
                command.addAll(draft.command());
                volumes.put(Containers.CONTROL_FOLDER, site.container(Containers.control(node)));
            }
            result.put(node, new Deployment.Fitting(command, volumes));
        }
        return result;
    }

    static Stream<Mount> volumes(InspectContainerResponse container) {
        return Stream.ofNullable(container.getMounts())
                .flatMap(List::stream)
                .filter(mount -> mount.getName() != null && !mount.getName().isEmpty());
    }
}
