package raft.harness.real.netns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.netns.Layer.Use;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Which folders get a layer, and what stands in for one. */
final class LayersTest {
    private static final String ROOT = "1 1 8:0 / / ro - ext4 /dev/sda rw\n";

    @TempDir private Path top;

    private Path project;

    @BeforeEach
    void makeProject() throws IOException {
        top = top.toRealPath();
        project = Files.createDirectory(top.resolve("project"));
    }

    @Test
    void onlyMountsThatAPathLeadsToCount() {
        Mounts mounts =
                new Mounts(
                        ROOT
                                + """
                                2 1 0:2 / /proc rw - proc proc rw
                                3 1 0:3 / /covered rw - tmpfs none rw
                                4 3 0:4 / /covered/below rw - tmpfs none rw
                                5 3 0:5 / /covered ro - tmpfs none rw
                                6 1 0:6 / /a/hidden rw - tmpfs none rw
                                7 1 0:7 / /a ro shared:1 - tmpfs none rw
                                8 7 0:8 / /a/with\\040space rw,nosuid - fuse.sshfs none rw
                                """);
        assertThat(mounts.writable()).containsExactly(Path.of("/a/with space"));
        assertThat(mounts.existBelow(Path.of("/a"))).isTrue();
        assertThat(mounts.existBelow(Path.of("/covered"))).isFalse();
    }

    @Test
    void commandsAndLinksLeadToFurtherFolders() throws IOException {
        for (String name : List.of("named", "with space", "sibling", "linked", "later", "bin")) {
            Files.createDirectory(top.resolve(name));
        }
        assertThat(Files.createFile(top.resolve("bin/tool")).toFile().setExecutable(true)).isTrue();
        Files.createSymbolicLink(project.resolve("db"), Files.createFile(top.resolve("linked/db")));
        Files.createSymbolicLink(project.resolve("dangling"), Path.of("../later/not/yet"));
        Files.createSymbolicLink(project.resolve("loop"), Path.of("loop"));
        Files.createSymbolicLink(project.resolve("system"), Path.of("/usr/lib"));

        WritableFolders folders = new WritableFolders(project, null);
        folders.addPathsIn(
                "%1$s/bin/tool --dir=%1$s/named/0 '%1$s/with space' ../sibling http://a/b /api >/dev/null"
                        .formatted(top));
        folders.addTargetsOfLinks();

        assertThat(folders.layers().stream().filter(layer -> layer.use() == Use.STATE))
                .extracting(layer -> top.relativize(layer.folder()).toString())
                .containsExactlyInAnyOrder(
                        "project", "named", "with space", "sibling", "linked", "later");
    }

    @Test
    void folderThatCannotGetALayerIsNamed() {
        assertThatThrownBy(() -> new WritableFolders(Path.of("/"), null))
                .hasMessageContainingAll("own copy of /;", "--workdir");
        assertThatThrownBy(() -> new WritableFolders(project, top.resolve("none")))
                .hasMessageContainingAll("none is not a folder", "--data");
    }

    @Test
    void folderWithAMountIsCopiedAndItsSubfoldersGetLayers() throws IOException {
        Files.createDirectories(project.resolve("deep/disk"));
        Files.createDirectories(project.resolve("plain/below"));
        Files.writeString(project.resolve("deep/small"), "mine");
        Files.write(project.resolve("large"), new byte[2_000]);
        String point = project.resolve("deep/disk").toString().replace(" ", "\\040");
        Layers layers =
                new Layers(
                        List.of(new Layer(project, Use.STATE)),
                        new Mounts(ROOT + "2 1 0:2 / " + point + " ro - tmpfs none rw\n"));
        assertThat(layers.all())
                .extracting(layer -> project.relativize(layer.folder()).toString())
                .containsExactly("", "plain", "deep/disk");

        Path copy = Files.createDirectory(top.resolve("copy"));
        assertThat(StandIn.make(layers, project, copy, 4_000))
                .containsExactly(project.resolve("large"));
        assertThat(copy.resolve("deep/small")).hasContent("mine");
        assertThat(copy.resolve("plain")).isEmptyDirectory();
        assertThat(Files.readSymbolicLink(copy.resolve("large")))
                .isEqualTo(LocalDisk.original(project.resolve("large")));
    }
}
