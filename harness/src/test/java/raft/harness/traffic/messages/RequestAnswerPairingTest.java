package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests answers that only their index connects with an append. */
final class RequestAnswerPairingTest {
    private final Scene scene = Scene.calm(false);

    private Said answer(int index) {
        return scene.say(2, 1, "{'term':1,'success':true,'matchIndex':%d}", index);
    }

    /**
     * @param heartbeatIndex the follower's earlier answer to a heartbeat after entry 6; 0 for none
     */
    @ParameterizedTest
    @CsvSource({"7, 0", "0, 0", "6, 1"})
    void aLateAnswerToAHeartbeatAcknowledgesNoEntry(int heartbeatIndex, int acceptedCount) {
        for (int before = 3; before < 6; before++) {
            scene.append(1, 2, 1, before, 1, 1, 3);
            answer(before + 1);
        }
        if (heartbeatIndex > 0) {
            scene.append(1, 2, 1, 6, 1, 0, 3);
            answer(heartbeatIndex);
        }
        scene.append(1, 2, 1, 6, 1, 0, 3);
        scene.append(1, 2, 1, 6, 1, 1, 3);
        assertThat(Scene.read(answer(7)).accepted).hasSize(acceptedCount);
    }
}
