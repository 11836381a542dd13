package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.support.files.FileTools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Tests the guard of harness/native/powercut.c. The kernel is a fake, so no filesystem is ever shut
 * down.
 */
final class PowerCutGuardTest {
    private static final String FAKE =
"""
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#define fstat(folder, found) ((found)->st_dev = makedev(atoi(getenv("MAJOR")), 3), 0)
#define fopen(path, mode) (*getenv("FILE") ? fmemopen(getenv("FILE"), strlen(getenv("FILE")), mode) : 0)
#define ioctl(...) (puts("shut down"), 0)
""";

    @TempDir private static Path folder;

    @BeforeAll
    static void compileWithTheFake() throws Exception {
        assumeTrue(
                System.getProperty("os.name").equals("Linux")
                        && FileTools.program("gcc", System.getenv("PATH")).isPresent(),
                "this test needs Linux and gcc");
        Process gcc =
                new ProcessBuilder(
                                "gcc",
                                "-include",
                                Files.writeString(folder.resolve("fake.h"), FAKE).toString(),
                                "-o",
                                folder.resolve("powercut").toString(),
                                ProjectFolder.find()
                                        .resolve("harness/native/powercut.c")
                                        .toString())
                        .inheritIO()
                        .start();
        assertThat(gcc.waitFor()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "7, /images/raftlab-a-n1.power, raftlab-a-n1.power, true",
        "8, /images/raftlab-a-n1.power, raftlab-a-n1.power, false",
        "254, '', raftlab-a-n1.power, false",
        "7, '', raftlab-a-n1.power, false",
        "7, /images/raftlab-b-n1.power, raftlab-a-n1.power, false",
        "7, /images/my-raftlab-a-n1.power, raftlab-a-n1.power, false",
        "7, /home/me/disk.img, disk.img, false",
        "7, /images/raftlab-a-n1.power/disk.img, raftlab-a-n1.power, false"
    })
    void onlyTheNamedImageOfTheLabIsShutDown(String major, String file, String image, boolean isCut)
            throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(folder.resolve("powercut").toString(), folder.toString(), image)
                        .redirectErrorStream(true);
        builder.environment().putAll(Map.of("MAJOR", major, "FILE", file));
        Process process = builder.start();
        assertThat(process.inputReader().readLine())
                .contains(isCut ? "shut down" : "is not on the lab's image");
        assertThat(process.waitFor()).isEqualTo(isCut ? 0 : 1);
    }
}
