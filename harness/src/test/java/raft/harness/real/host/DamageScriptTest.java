package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.ProjectFolder;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;

/** Tests harness/native/damage. */
final class DamageScriptTest {
    @TempDir private Path own;
    @TempDir private Path data;
    private Path log;

    @BeforeEach
    void nodeHasWrittenALog() throws IOException {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "the script runs only on Linux");
        Files.setLastModifiedTime(
                Files.writeString(data.resolve("settings"), "old"), FileTime.fromMillis(1_000));
        Files.setLastModifiedTime(
                Files.createFile(own.resolve("began")), FileTime.fromMillis(2_000));
        log =
                Files.writeString(
                        Files.createDirectory(data.resolve("my logs")).resolve("1 .wal"),
                        "abcdef\0\0\0\0");
        Files.write(data.resolve("preallocated"), new byte[100]);
    }

    private int run(String action, int number, String pattern) throws Exception {
        return new ProcessBuilder(
                        "bash",
                        ProjectFolder.find().resolve("harness/native/damage").toString(),
                        action,
                        "" + number,
                        "12345",
                        pattern,
                        own.toString(),
                        data.toString(),
                        data.toString())
                .redirectErrorStream(true)
                .redirectOutput(own.resolve("output").toFile())
                .start()
                .waitFor();
    }

    private void assertLeaves(String action, int number, String content) throws Exception {
        assertThat(run(action, number, "")).isZero();
        assertThat(Files.readString(log)).isEqualTo(content);
    }

    @Test
    void damageHitsTheDataOfAWrittenFileAndCanBeUndone() throws Exception {
        assertLeaves("zero", 2, "abcd\0\0\0\0\0\0");
        assertLeaves("cut", 1, "abc");
        assertLeaves("restore", 0, "abcd\0\0\0\0\0\0");
        byte[] before = Files.readAllBytes(log);
        assertThat(run("flip", 0, "")).isZero();
        assertThat(new BigInteger(before).xor(new BigInteger(Files.readAllBytes(log))).bitCount())
                .isOne();
        assertThat(Arrays.mismatch(before, Files.readAllBytes(log))).isLessThan(4);
        assertThat(run("delete", 0, "")).isZero();
        assertThat(log).doesNotExist();
        assertThat(data.resolve("settings")).hasContent("old");
    }

    @Test
    void olderCopyIsPutBack() throws Exception {
        assertThat(run("remember", 0, "")).isZero();
        assertThat(run("revert", 0, "")).isEqualTo(3);
        Files.writeString(log, "newer");
        assertLeaves("revert", 0, "abcdef\0\0\0\0");
    }

    @Test
    void patternNamesTheFiles() throws Exception {
        assertThat(run("delete", 0, "*.db")).isEqualTo(3);
        assertThat(own.resolve("output")).hasContent("has no file that matches *.db");
        assertThat(run("delete", 0, "settings")).isZero();
        assertThat(data.resolve("settings")).doesNotExist();
        assertThat(log).exists();
    }

    @Test
    void wipeKeepsWhatTheNodeDidNotWrite() throws Exception {
        assertThat(run("wipe", 1, "")).isZero();
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("settings", ".joins");
    }

    /** The log was changed at second 100, and two other files just after it. */
    private void writeGossipAndSyncTheLog(long syncSecond) throws IOException {
        Files.delete(data.resolve("preallocated"));
        Files.setLastModifiedTime(log, FileTime.fromMillis(100_000));
        for (String name : new String[] {"gossip", "output"}) {
            Files.setLastModifiedTime(
                    Files.writeString(data.resolve(name), "text"),
                    FileTime.fromMillis(syncSecond == 100 ? 101_000 : 200_000));
        }
        Files.writeString(
                Files.createDirectories(own.resolve("launcher")).resolve("synced"),
                Files.getAttribute(log, "unix:ino") + ":" + syncSecond + " \n");
    }

    @Test
    void damagePrefersTheFileThatTheNodeSyncs() throws Exception {
        writeGossipAndSyncTheLog(100);
        assertLeaves("cut", 1, "abcde");
    }

    @Test
    void nodeThatHasStoppedSyncingMayHaveItsLogElsewhere() throws Exception {
        writeGossipAndSyncTheLog(99);
        assertLeaves("cut", 1, "abcdef\0\0\0\0");
    }
}
