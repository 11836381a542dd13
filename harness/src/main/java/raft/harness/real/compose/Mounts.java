package raft.harness.real.compose;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * Protects host files and folders that a Compose service could change. The service gets a copy, or
 * a new volume if the folder is empty or missing. Mounts that are read-only stay as they are.
 */
final class Mounts {
    /** Largest mount that is copied. A larger one probably holds data, not settings. */
    private static final long BYTES_MAX = 64L << 20;

    private Mounts() {}

    /**
     * Replaces a service's writable bind mounts.
     *
     * @param copies folder for the copies
     */
    static void protect(String name, ObjectNode service, Path copies) throws IOException {
        if (!(service.get("volumes") instanceof ArrayNode volumes)) {
            return;
        }
        for (int i = 0; i < volumes.size(); i++) {
            ObjectNode mount = longForm(volumes.get(i));
            Path source = Path.of(mount.path("source").asString(""));
            if (isWritableBind(mount)) {
                if (isEmpty(source)) {
                    mount.put("type", "volume");
                    mount.remove(List.of("source", "bind"));
                } else {
                    Path copy = copies.resolve(Integer.toString(i));
                    // A copy of a symbolic link would still lead to the original.
                    copy(name, source.toRealPath(), copy);
                    mount.put("source", copy.toAbsolutePath().toString());
                }
                volumes.set(i, mount);
            }
        }
    }

    static boolean isWritableBind(ObjectNode mount) {
        return mount.path("type").asString("").equals("bind")
                && !mount.path("read_only").asBoolean(false);
    }

    /** Returns the files and folders of the host that a service mounts. */
    static List<Path> sources(ObjectNode service) {
        return service.path("volumes")
                .valueStream()
                .map(Mounts::longForm)
                .filter(mount -> mount.path("type").asString("").equals("bind"))
                .map(mount -> Path.of(mount.path("source").asString("")))
                .toList();
    }

    /** Mounts a volume at a path, in place of what was there. */
    static void replace(ObjectNode service, String path, String volume) {
        ArrayNode volumes = service.withArrayProperty("volumes");
        volumes.removeIf(mount -> isAt(mount, path));
        volumes.addObject()
                .put("type", "volume")
                .put("source", volume)
                .put("target", path.replace("$", "$$"));
    }

    /** Mounts a new volume at a path, unless something is mounted there. */
    static void addVolume(ObjectNode service, String path) {
        ArrayNode volumes = service.withArrayProperty("volumes");
        if (volumes.valueStream().noneMatch(mount -> isAt(mount, path))) {
            volumes.addObject().put("type", "volume").put("target", path);
        }
    }

    private static boolean isAt(JsonNode mount, String path) {
        return Path.of(longForm(mount).path("target").asString("").replace("$$", "$"))
                .equals(Path.of(path));
    }

    /** Returns a mount in the long form. The short one is {@code [SOURCE:]TARGET[:OPTIONS]}. */
    static ObjectNode longForm(JsonNode mount) {
        if (mount instanceof ObjectNode already) {
            return already;
        }
        String[] parts = mount.asString().split(":", -1);
        ObjectNode made = JsonNodeFactory.instance.objectNode();
        made.put("type", parts.length > 1 && parts[0].startsWith("/") ? "bind" : "volume");
        if (parts.length > 1) {
            made.put("source", parts[0]);
        }
        made.put("target", parts[Math.min(1, parts.length - 1)]);
        made.put("read_only", parts.length > 2 && List.of(parts[2].split(",")).contains("ro"));
        return made;
    }

    static boolean isEmpty(Path source) throws IOException {
        if (!Files.exists(source)) {
            return true;
        }
        if (!Files.isDirectory(source)) {
            return false;
        }
        try (Stream<Path> files = Files.list(source)) {
            return files.findAny().isEmpty();
        }
    }

    private static void copy(String name, Path source, Path copy) throws IOException {
        String advice =
                "; the lab protects writable mounts by copying them, but it can copy only small"
                        + " files and folders. Mount this path read-only (:ro) or use a volume";
        if (!Files.isDirectory(source) && !Files.isRegularFile(source)) {
            throw new IOException(name + " may write to " + source + advice);
        }
        List<Path> files;
        try (Stream<Path> all = Files.walk(source)) {
            files = all.toList();
        } catch (java.io.UncheckedIOException e) {
            throw new IOException(name + " may write to " + source + ", which you cannot read", e);
        }
        long bytes = 0;
        for (Path file : files) {
            bytes += Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) ? Files.size(file) : 0;
        }
        if (bytes > BYTES_MAX) {
            throw new IOException(
                    name
                            + " may write to "
                            + source
                            + ", which has "
                            + (bytes >> 20)
                            + " MB"
                            + advice);
        }
        // Some copies may get more rights than their originals, so keep other users away.
        Files.setPosixFilePermissions(
                Files.createDirectories(copy.getParent()),
                PosixFilePermissions.fromString("rwx------"));
        for (Path file : files) {
            Path target = copy.resolve(source.relativize(file).toString());
            Files.copy(file, target, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
            if (!Files.isSymbolicLink(file)) {
                makeUpForOwner(file, target);
            }
        }
    }

    /**
     * Only root can give a copy to the original's owner, as whom the service may run. Otherwise all
     * users get that owner's rights.
     */
    static void makeUpForOwner(Path original, Path copy) throws IOException {
        PosixFileAttributes wanted = Files.readAttributes(original, PosixFileAttributes.class);
        if (!wanted.owner().equals(Files.getOwner(copy))) {
            String rights = PosixFilePermissions.toString(wanted.permissions()).substring(0, 3);
            Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString(rights.repeat(3)));
        }
    }
}
