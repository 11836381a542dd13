package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TriggerTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "time",
                "leader-elected",
                "write-acknowledged",
                "log-index 17",
                "log-line LEADING",
                "log-line Got  User-level KeeperException",
                "fault 3 started",
                "fault 3 ended",
                "fault 12 caught-up"
            })
    void textIsReadBack(String text) {
        assertThat(Trigger.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "full moon",
                "time 3",
                "log-line",
                "log-index",
                "log-index x",
                "log-index 0",
                "fault 3",
                "fault x ended",
                "fault 3 healed"
            })
    void otherTextIsRefused(String text) {
        assertThatThrownBy(() -> Trigger.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void errorNamesTheBadWordOrTheKnownTriggers() {
        assertThatThrownBy(() -> Trigger.parse("log-index soon")).hasMessageContaining("soon");
        assertThatThrownBy(() -> Trigger.parse("moon")).hasMessageContaining("leader-elected");
    }
}
