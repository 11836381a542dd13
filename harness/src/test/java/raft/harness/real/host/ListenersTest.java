package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListenersTest {
    @ParameterizedTest
    @CsvSource({
        "0100007F:1F40, 0A, only at 127.0.0.1",
        "00000000000000000000000001000000:1F40, 0A, only at 127.0.0.1",
        "0000000000000000FFFF00000100007F:1F40, 0A, only at 127.0.0.1",
        "00000000:1F40, 0A, does not respond",
        "00000000:1F90, 0A, only on port 8080; correct the port",
        "0100007F:1F90, 0A, only on port 8080 of 127.0.0.1",
        "0B00007F:9C41, 0A, no port yet",
        "0100007F:1F40, 01, no port yet"
    })
    void theKernelsTableTellsWhyPort8000DoesNotAnswer(String local, String state, String cause) {
        String table =
                """
                  sl  local_address rem_address   st tx_queue rx_queue
                   0: %s 00000000:0000 %s 0:0
                """
                        .formatted(local, state);

        assertThat(Listeners.parse(table).whyNot(8000)).contains(cause);
    }
}
