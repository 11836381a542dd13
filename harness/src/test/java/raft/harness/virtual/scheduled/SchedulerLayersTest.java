package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;

import org.junit.jupiter.api.Test;

import raft.harness.real.docker.engine.ProjectFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the scheduler's sources against the map in its main.c, which begins with the top layer.
 */
final class SchedulerLayersTest {
    private static final Pattern LAYER = Pattern.compile("(?m)^ \\* {3}(\\S+/) ");
    private static final Pattern INCLUDE = Pattern.compile("(?m)^\\s*#\\s*include\\s*\"(.+?)\"");

    @Test
    void noLayerIncludesAHeaderOfALayerAboveIt() throws IOException {
        Path top = ProjectFolder.find().resolve("harness/native/scheduler");
        List<Path> layers = pathsIn(top.resolve("main.c"), LAYER);
        assertThat(layers).startsWith(top).endsWith(top.resolveSibling("tracing"));
        for (Path file : Iterables.concat(sources(top), sources(layers.getLast()))) {
            assertThat(file.getParent())
                    .as("the map must list the folder of %s", file)
                    .isIn(layers);
            List<Path> allowed = layers.subList(layers.indexOf(file.getParent()), layers.size());
            for (Path header : pathsIn(file, INCLUDE)) {
                assertThat(header.getParent())
                        .as("%s must not include %s", file, header)
                        .isIn(allowed);
            }
        }
    }

    /** Returns the paths that the pattern finds in a file. They begin in the file's folder. */
    private static List<Path> pathsIn(Path file, Pattern pattern) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(match -> file.resolveSibling(match.group(1)).normalize())
                .toList();
    }

    private static List<Path> sources(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().matches(".*\\.[ch]")).toList();
        }
    }
}
