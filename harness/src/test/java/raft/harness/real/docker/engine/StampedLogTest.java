package raft.harness.real.docker.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;

class StampedLogTest {
    private StampedLog log = new StampedLog();

    @BeforeEach
    void readTheFirstLine() {
        assertEquals("old and long\n", read("2026-01-01T00:00:01Z old and long\n"));
        log = log.next();
    }

    private String read(String... pieces) {
        StringBuilder text = new StringBuilder();
        for (String piece : pieces) {
            text.append(new String(log.text(piece.getBytes(UTF_8)), UTF_8));
        }
        return text.toString();
    }

    /** A repeated piece would shift the offsets that tell a provoked error from a crash. */
    @Test
    void leavesOutEveryPieceOfAKnownLine() {
        assertEquals(
                "new and long\n",
                read(
                        "2026-01-01T00:00:01Z old ",
                        "and long\n",
                        "2026-01-01T00:00:02Z new ",
                        "and long\n"));
    }

    @Test
    void keepsNewLinesWhoseStampsAreEqualOrOutOfOrder() {
        assertEquals(
                "a\nb\nc\n",
                read(
                        "2026-01-01T00:00:03Z a\n",
                        "2026-01-01T00:00:03Z b\n",
                        "2026-01-01T00:00:02Z c\n"));
        assertEquals(Instant.parse("2026-01-01T00:00:03Z"), log.newest());
    }

    @Test
    void aReadingContinuesInTheMiddleOfALongLine() {
        assertEquals("one ", read("2026-01-01T00:00:02Z one "));
        log = log.next();
        assertEquals("two\n", read("2026-01-01T00:00:02Z one ", "2026-01-01T00:00:02Z two\n"));
        assertEquals(false, log.hasLostItsPlace());
    }

    @Test
    void noticesThatTheEngineHasDroppedTheLastKnownLine() {
        assertEquals("new\n", read("2026-01-01T00:00:09Z new\n"));
        assertEquals(true, log.hasLostItsPlace());
    }

    @Test
    void aLineMayBeSplitAnywhere() {
        String line = "2026-01-01T00:00:02.000000000Z two words\n";
        for (int cut = 1; cut < line.length(); cut++) {
            assertEquals("two words\n", read(line.substring(0, cut), line.substring(cut)));
        }
    }
}
