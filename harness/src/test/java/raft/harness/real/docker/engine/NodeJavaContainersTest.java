package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.ContainerEngine;
import raft.harness.real.docker.Doctor;
import raft.harness.real.docker.engine.NodeJava.Source;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Gives the nodes a Java that starts, also if this machine's does not. */
@Tag("containers")
final class NodeJavaContainersTest {
    private static final String PREFIX = "raftlab-test/java-" + ProcessHandle.current().pid() + ":";
    private static final String RESULT = PREFIX + "result";
    private static final String OFFICIAL = PREFIX + "official";
    private static final String TOO_NEW = "echo \"version 'GLIBC_2.99' not found\" >&2; exit 1";

    private final List<String> said = new ArrayList<>();
    @TempDir private Path folder;
    private Engine engine;
    private ImageStore store;
    private String debian;

    @BeforeEach
    void connect() throws IOException {
        engine = ContainerEngine.require();
        Path jar = ContainerEngine.standInJar(folder);
        debian = Images.ensure(engine, new ImageSource.NodeJar(jar), System.out::println).net();
        store = new ImageStore(engine, ProjectFolder.find(), ProjectFolder.cache(), said::add);
    }

    @AfterEach
    void removeImages() {
        for (String tag : List.of(RESULT, OFFICIAL, PREFIX + "old")) {
            if (store != null && store.has(tag)) {
                engine.commands().removeImageCmd(tag).exec();
            }
        }
    }

    @Test
    @Tag("nightly")
    void javaThatNeedsOtherLibrariesBringsThem() throws IOException {
        build(PREFIX + "old", "FROM " + debian + "\nRUN rm /usr/lib/*/libm.so.6");
        NodeJava java = new NodeJava(store, OFFICIAL);

        java.buildFromAny(NodeJava.sources(true), PREFIX + "old", RuntimeImage.OWN_NODE, RESULT);

        assertThat(java.origin(RESULT)).isEqualTo(Source.OWN_WITH_LIBRARIES.words);
        assertThat(said)
                .anyMatch(line ->
                        line.matches("the nodes cannot use this machine's Java: .*libm.so.6.*"));
    }

    @Test
    @Tag("nightly")
    void anotherSystemGetsTheOfficialJavaOrElseADownload() throws IOException {
        Path cache = Files.createDirectory(folder.resolve("cache"));
        Path downloaded = cache.resolve("jre-linux-" + engine.architecture());
        NodeJava java =
                new NodeJava(new ImageStore(engine, store.project(), cache, said::add), OFFICIAL);
        List<Source> sources = NodeJava.sources(false);

        fakeJava(downloaded, TOO_NEW);
        official(TOO_NEW);
        assertThatThrownBy(() -> java.buildFromAny(sources, debian, RuntimeImage.OWN_NODE, RESULT))
                .hasMessageStartingWith("no Java starts in the nodes' image");
        assertThat(said).filteredOn(line -> line.endsWith("'GLIBC_2.99' not found")).hasSize(2);
        assertThat(store.has(RESULT)).isFalse();

        fakeJava(downloaded, "true");
        java.buildFromAny(sources, debian, RuntimeImage.OWN_NODE, RESULT);
        assertThat(java.origin(RESULT)).isEqualTo(Source.DOWNLOAD.words);

        removeImages();
        official("true");
        java.buildFromAny(sources, debian, RuntimeImage.OWN_NODE, RESULT);
        assertThat(java.origin(RESULT)).isEqualTo(Source.OFFICIAL_IMAGE.words);
    }

    @Test
    void doctorChecksTheSameImage() {
        assertThat(
                        Doctor.examine(
                                DockerSettings.ofUser(), folder.resolve("stand-in.jar"), said::add))
                .filteredOn(finding -> finding.name().equals("node-java"))
                .singleElement()
                .matches(finding -> finding.needed() && finding.state() == Doctor.State.OK);
    }

    private void official(String script) throws IOException {
        fakeJava(folder.resolve("context/openjdk"), script);
        build(OFFICIAL, "FROM scratch\nCOPY openjdk /opt/java/openjdk");
    }

    private static void fakeJava(Path home, String script) throws IOException {
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + script + "\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    private void build(String tag, String dockerfile) throws IOException {
        Path context = Files.createDirectories(folder.resolve("context"));
        Files.writeString(context.resolve("Dockerfile"), dockerfile);
        store.build(context, Map.of(), tag);
    }
}
