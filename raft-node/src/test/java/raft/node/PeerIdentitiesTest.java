package raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.core.Configuration;
import raft.core.Configuration.Member;
import raft.core.Message;
import raft.core.NodeId;
import raft.storage.DataDirectory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A member that returns with a new data directory may have lost its votes and entries. Its votes
 * and acknowledgements are rejected until it has been removed and added again.
 */
final class PeerIdentitiesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final Configuration FOUNDERS = Configuration.ofVoters(List.of(N1, N2));
    private static final Configuration ALONE = Configuration.ofVoters(List.of(N1));
    private static final Configuration AGAIN = added(7);

    @TempDir private Path folder;
    private DataDirectory data;
    private PeerIdentities identities;

    @BeforeEach
    void open() throws IOException {
        data = DataDirectory.open(folder, "lab", "n1");
        identities = new PeerIdentities(data);
        members(FOUNDERS);
    }

    @AfterEach
    void close() throws IOException {
        data.close();
    }

    private static Configuration added(long index) {
        return new Configuration(
                List.of(new Member(N1, "", true), new Member(N2, "", true, index)));
    }

    private void members(Configuration now) throws IOException {
        identities.configured(now);
        identities.committed(now);
    }

    @Test
    void theFileOfAnEarlierVersionIsRead() throws IOException {
        data.putText(PeerIdentities.FILE, "n2 0000000000000001\n");
        identities = new PeerIdentities(data);
        members(FOUNDERS);
        assertThat(identities.objection(N2, 2)).contains("a new data directory");
        assertThat(identities.objection(N2, 1)).isNull();
    }

    @Test
    void aHandshakeAfterTheNodeHasStoppedWritesNothing() throws IOException {
        data.close();

        assertThatThrownBy(() -> identities.objection(N2, 1)).hasMessageContaining("is closed");
        assertThat(folder.resolve(PeerIdentities.FILE)).doesNotExist();
    }

    @Test
    void anotherDataDirectoryIsObjectedToAlsoAfterARestart() throws IOException {
        assertThat(identities.objection(N2, 1)).isNull();
        assertThat(identities.objection(N2, 2)).contains("a new data directory");
        identities = new PeerIdentities(data);
        members(FOUNDERS);
        assertThat(identities.objection(N2, 2)).contains("a new data directory");
        assertThat(identities.objection(N2, 1)).isNull();
    }

    /**
     * While a follower is down, another node may get a new data directory, rejoin the cluster and
     * become the leader. The follower learns about that only from the leader's log, so it must
     * answer the leader even though the leader's data directory has changed.
     */
    @Test
    void answersToALeaderMayGoToAnyDataDirectory() {
        assertThat(PeerIdentities.mayGoToAnyone(new Message.AppendAccepted(1, 1))).isTrue();
        assertThat(PeerIdentities.mayGoToAnyone(new Message.RepairNeeded(1, 1, 1))).isTrue();
        assertThat(PeerIdentities.mayGoToAnyone(new Message.VoteReply(1, true))).isFalse();
        assertThat(PeerIdentities.mayGoToAnyone(new Message.Heartbeat(1, 1, 1))).isFalse();
    }

    @Test
    void aNodeThatWasAddedAgainMayHaveANewDataDirectory() throws IOException {
        assertThat(identities.objection(N2, 1)).isNull();
        members(ALONE);
        members(AGAIN);
        assertThat(identities.objection(N2, 2)).isNull();
        assertThat(identities.objection(N2, 3)).contains("a new data directory");
    }

    /**
     * A node that catches up from a snapshot may miss a member's removal, and see only that the
     * member was added again.
     */
    @Test
    void aLaterAdditionIsEnoughToKnowOfTheRemoval() throws IOException {
        assertThat(identities.objection(N2, 1)).isNull();
        members(AGAIN);
        assertThat(identities.objection(N2, 2)).isNull();
        assertThat(identities.objection(N2, 1)).contains("a new data directory");
        members(added(9));
        assertThat(identities.objection(N2, 3)).isNull();
    }

    @Test
    void anUncommittedRemovalAllowsNoNewDataDirectory() throws IOException {
        assertThat(identities.objection(N2, 1)).isNull();
        identities.configured(ALONE);
        assertThat(identities.objection(N2, 2)).contains("a new data directory");
        identities.configured(FOUNDERS);
        assertThat(identities.objection(N2, 2)).contains("a new data directory");
    }

    @Test
    void onlyTheDataDirectoryAfterTheAdditionIsRemembered() throws IOException {
        members(ALONE);
        assertThat(identities.objection(N2, 1)).isNull();
        assertThat(identities.objection(N2, 2)).isNull();
        members(AGAIN);
        assertThat(identities.objection(N2, 2)).isNull();
        assertThat(identities.objection(N2, 3)).contains("a new data directory");
    }

    @Test
    void theIndexThatAddedAMemberSurvivesEncoding() {
        assertThat(Configuration.decode(AGAIN.encode())).isEqualTo(AGAIN);
        assertThat(Configuration.decode(FOUNDERS.encode())).isEqualTo(FOUNDERS);
    }
}
