package raft.harness.real.compose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.support.os.OperatingSystem;
import raft.harness.system.Deployment.VolumeOwner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

final class VolumeOwnersTest {
    @TempDir private Path data;
    private String folderOwner = "";

    @BeforeEach
    void giveTheFolderToAnOrdinaryUser() throws IOException {
        if (Files.getAttribute(data, "unix:uid").equals(0)) {
            Files.setAttribute(data, "unix:uid", 1000);
        }
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
        folderOwner =
                Files.getAttribute(data, "unix:uid") + ":" + Files.getAttribute(data, "unix:gid");
    }

    private List<String> owners(String system, String service) throws IOException {
        return VolumeOwners.of(
                        ComposeFile.tree(service.replace("DATA", data.toString())),
                        OperatingSystem.named(system))
                .stream()
                .map(VolumeOwner::arguments)
                .map(words -> String.join(" ", words))
                .toList();
    }

    @Test
    void aVolumeOfRootGetsTheOwnerAndTheRightsOfItsFolder() throws IOException {
        assertThat(owners("Linux", "{volumes: ['DATA:/data']}"))
                .containsExactly(folderOwner + " 00750 from-root");
    }

    @Test
    void theUserOfTheServiceGetsItEvenIfTheFolderIsMissing() throws IOException {
        assertThat(owners("Linux", "{user: '77777:88', volumes: ['DATA:/data', 'DATA/new:/logs']}"))
                .containsExactly("77777:88 00750 always", "77777:88 00755 always");
    }

    @Test
    void anyUserCanWriteToAFolderOfAMac() throws IOException {
        assertThat(owners("Mac OS X", "{volumes: ['DATA:/data']}"))
                .containsExactly("0:0 00777 from-root");
    }

    @Test
    void rootWithoutCapabilitiesCanStillWrite() throws IOException {
        assertThat(owners("Linux", "{cap_drop: [ALL], volumes: ['DATA:/data']}"))
                .containsExactly(folderOwner + " 00777 from-root");
    }

    @Test
    void otherMountsStayAsTheyAre() throws IOException {
        Files.writeString(Files.createDirectory(data.resolve("full")).resolve("file"), "");

        assertThat(owners("Linux", "{volumes: ['DATA/full:/a', 'DATA/new:/b', 'named:/c', '/d']}"))
                .isEmpty();
        assertThat(owners("Linux", "{user: '7', volumes: ['DATA/new:/b:ro']}")).isEmpty();
    }
}
