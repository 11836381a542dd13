package raft.harness.real.compose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

final class MountsTest {
    @Test
    void serviceCannotChangeAFolderThatIsMountedThroughALink(@TempDir Path folder)
            throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Path original = Files.writeString(data.resolve("file"), "mine");
        Path link = Files.createSymbolicLink(folder.resolve("link"), data);
        ObjectNode service = JsonNodeFactory.instance.objectNode();
        service.putArray("volumes").add(link + ":/data");

        Mounts.protect("db", service, folder.resolve("copies"));

        Path mounted = Path.of(service.at("/volumes/0/source").asString(), "file");
        assertThat(mounted).hasContent("mine");
        Files.writeString(mounted, "changed");
        assertThat(original).hasContent("mine");
    }

    @Test
    void aCopyWithAnotherOwnerGivesEveryUserTheRightsOfTheOriginalOwner(@TempDir Path folder)
            throws IOException {
        Path ofRoot = Path.of("/etc/passwd");
        Path copy = Files.writeString(folder.resolve("copy"), "");
        if (Files.getOwner(copy).equals(Files.getOwner(ofRoot))) {
            Files.setAttribute(copy, "unix:uid", 1000);
        }

        Mounts.makeUpForOwner(ofRoot, copy);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("rw-rw-rw-");
    }
}
