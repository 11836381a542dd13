package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.HealthCheck;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;

import raft.harness.support.files.SecretFreeText;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What identifies an image. Its ID does not: Docker's containerd store gives the digest of the
 * manifest, and the classic store that of the configuration.
 *
 * @param digest covers the layers and how a container starts. It leaves out secret variables, and
 *     the labels, in which Compose notes the project's name
 * @param ids the values by which files of 0.4.0 may name the image
 */
public record ImageIdentity(String digest, Set<String> ids) {
    static final ImageIdentity MISSING = new ImageIdentity("", Set.of());

    private static final String PREFIX = "sha256:";
    private static final Pattern BLOB = Pattern.compile("(?:.*/)?([0-9a-f]{64})(?:\\.json)?");

    static ImageIdentity of(InspectImageResponse image) {
        ContainerConfig config =
                Objects.requireNonNullElseGet(image.getConfig(), ContainerConfig::new);
        HealthCheck health = config.getHealthcheck();
        Map<String, ?> volumes = Objects.requireNonNullElse(config.getVolumes(), Map.of());
        // Engines differ in whether an unset field is missing or empty.
        List<Object> content =
                List.of(
                        layersDigest(image),
                        list(config.getEnv()).stream().map(ImageIdentity::variable).toList(),
                        words(list(config.getEntrypoint())),
                        words(list(config.getCmd())),
                        words(health == null ? null : health.getTest()),
                        Objects.requireNonNullElse(config.getUser(), ""),
                        Objects.requireNonNullElse(config.getWorkingDir(), ""),
                        new TreeSet<>(volumes.keySet()));
        Set<String> ids = new LinkedHashSet<>(List.of(String.valueOf(image.getId())));
        Stream.ofNullable(image.getRepoDigests())
                .flatMap(List::stream)
                .forEach(name -> ids.add(name.substring(name.indexOf('@') + 1)));
        if (Cleaner.isOfAnyRun(config.getLabels())) {
            ids.add(PREFIX + layersDigest(image));
        }
        return new ImageIdentity(PREFIX + Hashes.sha256(content.toString()), ids);
    }

    /** Returns a digest of the image's files, in hexadecimal. */
    static String layersDigest(InspectImageResponse image) {
        List<String> layers = Objects.requireNonNull(image.getRootFS()).getLayers();
        return Hashes.sha256(layers == null ? "" : String.join(" ", layers));
    }

    /** Returns the digests of the manifests and configurations in an archive of "docker save". */
    static Set<String> idsIn(InputStream archive) throws IOException {
        Set<String> ids = new LinkedHashSet<>();
        try (var tar = new TarArchiveInputStream(archive)) {
            for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
                Matcher blob = BLOB.matcher(entry.getName());
                if (blob.matches() && entry.isFile() && tar.read() == '{') {
                    ids.add(PREFIX + blob.group(1));
                }
            }
        }
        return ids;
    }

    private static String variable(String assignment) {
        String[] parts = assignment.split("=", 2);
        return parts.length == 2 ? SecretFreeText.ofVariable(parts[0], parts[1]) : assignment;
    }

    private static String words(@Nullable List<String> words) {
        return words == null ? "" : String.join("\0", SecretFreeText.ofWords(words));
    }

    private static List<String> list(String @Nullable [] words) {
        return words == null ? List.of() : List.of(words);
    }
}
