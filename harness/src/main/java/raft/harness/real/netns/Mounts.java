package raft.harness.real.netns;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The mounts that a process can reach. */
final class Mounts {
    /** These hold no files, and programs must be able to write to them. */
    static final List<String> LEFT_WRITABLE = List.of("proc", "devpts");

    /** Filesystems that show the kernel's state, or that mount another one when they are read. */
    private static final Set<String> WITHOUT_FILES =
            Set.of("proc", "devpts", "devtmpfs", "sysfs", "cgroup", "cgroup2", "autofs");

    /** In a path, the kernel writes some bytes as octal numbers. */
    private static final Pattern PATH_BYTE = Pattern.compile("\\\\([0-7]{3})|[^/]", Pattern.DOTALL);

    private record Mount(int id, int parent, Path point, boolean isWritable, String type) {}

    private final List<Mount> visible;

    /**
     * @param table the text of /proc/PID/mountinfo, with one character for each byte
     */
    Mounts(String table) {
        List<Mount> all = Pattern.compile("\n").splitAsStream(table).map(Mounts::parse).toList();
        Map<Integer, Mount> byId = all.stream().collect(Collectors.toMap(Mount::id, one -> one));
        Map<Integer, List<Mount>> children =
                all.stream()
                        .filter(one -> one.id != one.parent)
                        .collect(Collectors.groupingBy(Mount::parent));
        this.visible = all.stream().filter(one -> isVisible(one, byId, children)).toList();
    }

    static Mounts of(long pid) throws IOException {
        return new Mounts(
                Files.readString(
                        Path.of("/proc", Long.toString(pid), "mountinfo"),
                        StandardCharsets.ISO_8859_1));
    }

    private static Mount parse(String line) {
        List<String> fields = List.of(line.split(" ", -1));
        return new Mount(
                Integer.parseInt(fields.get(0)),
                Integer.parseInt(fields.get(1)),
                path(fields.get(4)),
                !fields.get(5).startsWith("ro"),
                fields.get(fields.indexOf("-") + 1));
    }

    /** Only a URI can hand Java a name that does not fit the locale's character set. */
    private static Path path(String field) {
        String escaped =
                PATH_BYTE
                        .matcher(field)
                        .replaceAll(one ->
                                "%%%02X"
                                        .formatted(
                                                one.group(1) == null
                                                        ? (int) one.group().charAt(0)
                                                        : Integer.parseInt(one.group(1), 8)));
        return Path.of(URI.create("file://" + escaped));
    }

    /** Returns whether a mount's path leads to it, and not to a mount that covers it. */
    private static boolean isVisible(
            Mount mount, Map<Integer, Mount> byId, Map<Integer, List<Mount>> children) {
        Mount onTheWay = mount;
        for (Mount holder = mount; holder != null; holder = parentOf(holder, byId)) {
            for (Mount child : children.getOrDefault(holder.id, List.of())) {
                if (child.id != onTheWay.id && onTheWay.point.startsWith(child.point)) {
                    return false;
                }
            }
            onTheWay = holder;
        }
        return true;
    }

    private static @Nullable Mount parentOf(Mount mount, Map<Integer, Mount> byId) {
        return mount.parent == mount.id ? null : byId.get(mount.parent);
    }

    /** Returns where a process can change files. */
    List<Path> writable() {
        return visible.stream()
                .filter(one -> one.isWritable && !LEFT_WRITABLE.contains(one.type))
                .map(Mount::point)
                .toList();
    }

    boolean existBelow(Path folder) {
        return visible.stream()
                .anyMatch(one -> one.point.startsWith(folder) && !one.point.equals(folder));
    }

    /** Returns whether the kernel's own filesystem, such as /proc, is mounted at this path. */
    boolean isWithoutFiles(Path folder) {
        return visible.stream()
                .anyMatch(one -> one.point.equals(folder) && WITHOUT_FILES.contains(one.type));
    }
}
