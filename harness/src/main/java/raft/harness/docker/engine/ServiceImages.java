package raft.harness.docker.engine;

import com.github.dockerjava.api.model.Image;

import java.util.Map;
import java.util.TreeMap;

/**
 * The images that Compose has built during one search. Its later clusters use them again, because a
 * build may take minutes.
 *
 * @param searchId "" for a single run, whose images end with it
 * @param built the name of each service's image
 */
public record ServiceImages(String searchId, Map<String, String> built) {
    public static final ServiceImages NONE = new ServiceImages("", Map.of());

    private static final String SERVICE = "raftlab.service";

    public static ServiceImages of(String searchId) throws EngineException {
        if (searchId.isEmpty()) {
            return NONE;
        }
        Map<String, String> built = new TreeMap<>();
        try (Engine engine = Engine.connect()) {
            for (Image image :
                    engine.commands()
                            .listImagesCmd()
                            .withLabelFilter(Map.of(Owner.RUN, searchId))
                            .exec()) {
                String service = image.getLabels().get(SERVICE);
                String[] names = image.getRepoTags();
                if (service != null
                        && names != null
                        && names.length > 0
                        && !names[0].startsWith("<")) {
                    built.put(service, names[0]);
                }
            }
        }
        return new ServiceImages(searchId, built);
    }

    /** Returns the labels for a new image. */
    public Map<String, String> labels(String service, Map<String, String> ofRun) {
        if (searchId.isEmpty()) {
            return ofRun;
        }
        Map<String, String> labels = new TreeMap<>(Owner.here(searchId).labels());
        labels.put(SERVICE, service);
        return labels;
    }
}
