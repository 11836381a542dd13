package raft.harness.docker.engine;

import com.github.dockerjava.api.command.InspectContainerResponse;

import raft.harness.system.Deployment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds out how to fit the containers of a {@link Deployment} for faults of clocks and disks. A
 * container's command and volumes may come from its image, so the tool first creates containers
 * that never start.
 */
final class Drafts {
    private Drafts() {}

    /** Returns the changes for each node. */
    static Map<String, Deployment.Fitting> fit(
            Engine engine, Deployment deployment, Deployment.Site site, Fittings fittings)
            throws IOException {
        Map<String, InspectContainerResponse> drafts = new TreeMap<>();
        for (String service : deployment.draft(site)) {
            drafts.put(
                    service, engine.commands().inspectContainerCmd(site.container(service)).exec());
        }
        drafts.values().parallelStream()
                .forEach(
                        draft ->
                                engine.commands()
                                        .removeContainerCmd(draft.getId())
                                        .withRemoveVolumes(true)
                                        .exec());
        List<String> used =
                drafts.values().stream()
                        .flatMap(Drafts::volumes)
                        .map(InspectContainerResponse.Mount::getName)
                        .toList();
        Map<String, Deployment.Fitting> result = new TreeMap<>();
        for (String node : deployment.hosts().keySet()) {
            InspectContainerResponse draft = Objects.requireNonNull(drafts.get(node));
            Map<String, String> volumes = new TreeMap<>();
            for (InspectContainerResponse.Mount mount : volumes(draft).toList()) {
                // A volume that several services share is not the disk of one node.
                if (Boolean.TRUE.equals(mount.getRW())
                        && Collections.frequency(used, mount.getName()) == 1
                        && fittings.needsVolumes()) {
                    String path = Objects.requireNonNull(mount.getDestination()).getPath();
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
            }
            List<String> command = new ArrayList<>(fittings.launcher(node, draft.getImageId()));
            if (!command.isEmpty()) {
                command.addAll(Containers.command(draft.getConfig()));
                volumes.put(Containers.CONTROL_FOLDER, site.container(Containers.control(node)));
            }
            result.put(node, new Deployment.Fitting(command, volumes));
        }
        return result;
    }

    private static Stream<InspectContainerResponse.Mount> volumes(
            InspectContainerResponse container) {
        return Stream.ofNullable(container.getMounts())
                .flatMap(List::stream)
                .filter(mount -> mount.getName() != null && !mount.getName().isEmpty());
    }
}
