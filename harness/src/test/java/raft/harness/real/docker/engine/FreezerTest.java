package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Pauses a container through an engine that refuses at first, or always. */
final class FreezerTest {
    private static final String GAVE_UP =
            "Cannot pause container c: OCI runtime pause failed: unable to freeze: unknown";

    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void pauseIsRepeatedWhenTheRuntimeGivesUp() throws IOException {
        pause(7, GAVE_UP, Duration.ofMinutes(5));
        assertThat(requests).hasValue(8);
    }

    @Test
    void containerThatNeverFreezesEndsWithTheEnginesError() {
        assertThatThrownBy(() -> pause(1000, GAVE_UP, Duration.ZERO)).hasMessageContaining(GAVE_UP);
    }

    @Test
    void otherErrorsAreNotRepeated() {
        assertThatThrownBy(() -> pause(1, "no freezer cgroup", Duration.ofMinutes(5)))
                .hasMessageContaining("no freezer cgroup");
        assertThat(requests).hasValue(1);
    }

    private void pause(int refusals, String error, Duration patience) throws IOException {
        try (FakeEngine server = new FakeEngine();
                Engine engine = server.connect(Map.of())) {
            server.on(
                    "/containers/c/pause",
                    exchange -> {
                        if (requests.incrementAndGet() <= refusals) {
                            FakeEngine.send(exchange, 500, "{\"message\":\"" + error + "\"}");
                        } else {
                            exchange.sendResponseHeaders(204, -1);
                        }
                    });
            Freezer.pause(engine, "c", patience);
        }
    }
}
