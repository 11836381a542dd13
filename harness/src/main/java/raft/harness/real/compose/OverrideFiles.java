package raft.harness.real.compose;

import java.util.List;
import java.util.function.Predicate;

/** The files that Compose combines if nobody names any. An override file stands for both. */
public final class OverrideFiles {
    /** In the order of Compose's preference. */
    private static final List<String> BASES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");

    private OverrideFiles() {}

    /**
     * Returns the names of the files that a name stands for.
     *
     * @param exists whether the same folder has a file of this name
     */
    public static List<String> withBase(String name, Predicate<String> exists) {
        return BASES.stream()
                .filter(base -> overrides(base).contains(name) && exists.test(base))
                .findFirst()
                .map(base -> List.of(base, name))
                .orElse(List.of(name));
    }

    /** Returns the override file that belongs to a file, or else the file's own name. */
    public static String complete(String name, Predicate<String> exists) {
        return BASES.contains(name)
                ? overrides(name).stream().filter(exists).findFirst().orElse(name)
                : name;
    }

    private static List<String> overrides(String base) {
        String stem = base.substring(0, base.indexOf('.'));
        return List.of(stem + ".override.yml", stem + ".override.yaml");
    }
}
