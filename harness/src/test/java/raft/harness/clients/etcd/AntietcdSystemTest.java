package raft.harness.clients.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.NodeStatus;
import raft.harness.system.ImageSource;

import java.nio.file.Path;
import java.util.Map;

final class AntietcdSystemTest {
    private final AntietcdSystem antietcd = new AntietcdSystem(Path.of("unused"));

    @Test
    void nodeReportsItsRoleAndItsLeader() {
        String follower = "{\"raftState\":\"follower\",\"raftTerm\":6,\"leader\":\"n2\"}";
        assertThat(AntietcdSystem.read("n1", follower))
                .isEqualTo(new NodeStatus("n1", true, "follower", 6, "n2", 0, 0, 0, follower));
        // A candidate's "leader" field names the node that it votes for, not a leader.
        String candidate = "{\"raftState\":\"candidate\",\"raftTerm\":7,\"leader\":\"n1\"}";
        assertThat(AntietcdSystem.read("n1", candidate).leader()).isNull();
        assertThat(AntietcdSystem.read("n1", "Server is stopping").reachable()).isFalse();
        assertThat(AntietcdSystem.read("n1", "{}").reachable()).isFalse();
    }

    @Test
    void imageHasTheChosenVersion() {
        antietcd.configure(Map.of("version", "1.1.4"));
        assertThat(((ImageSource.Folder) antietcd.image()).environment())
                .isEqualTo(Map.of("VERSION", "1.1.4"));
        assertThat(antietcd.version()).isEqualTo("1.1.4");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> antietcd.configure(Map.of("reads", "stale")))
                .withMessageContaining("no option reads=stale; use for example version=");
    }
}
