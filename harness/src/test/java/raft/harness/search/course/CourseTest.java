package raft.harness.search.course;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import raft.harness.clients.program.Abilities;
import raft.harness.plan.Chapter;
import raft.harness.virtual.bin.Python;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Plants typical mistakes in the example program. Each mistake belongs to one chapter of the {@link
 * Course}. The check of that chapter must fail with a message that names the mistake.
 */
@Tag("slow")
final class CourseTest {
    private static final Abilities ALL = new Abilities(true, true, true);
    private static final int SEEDS = 40;

    private static final String CHECK =
            "before <= len(self.log) \\\n            and self.term_at(before) =="
                    + " body[\"prev_log_term\"]";
    private static final String HIGHER_TERM = "        if body[\"term\"] > self.term:\n";

    /** An edit of {@code examples/raft.py}. */
    private enum Mistake {
        PRINTS_TEXT(
                1,
                "        kind = body[\"type\"]\n",
                "        kind = body[\"type\"]\n        print(\"got\", kind)\n",
                "printed a line that is not a message"),
        OFF_BY_ONE(
                2,
                "before <= len(self.log)",
                "before < len(self.log)",
                "n2 rejected a heartbeat after index 0 of term 0, although"),
        ACCEPTS_EVERY_HEARTBEAT(
                2,
                CHECK,
                "(not entries or " + CHECK + ")",
                "n2 accepted a heartbeat after index 2 of term 1, but its log ends at index 1"),
        TRUNCATES_ALWAYS(
                2,
                "if before + i >= len(self.log) or self.term_at(before + i + 1) !="
                        + " entry[\"term\"]:",
                "if True:",
                "an old message must not remove newer entries"),
        KEEPS_ENTRIES_AFTER_A_CONFLICT(
                2,
                "self.save(before + i + 1, entries[i:])",
                "self.save(before + i + 1, entries[i:] + self.log[before + len(entries):])",
                "everything after a conflict must go"),
        COMMITS_ITS_WHOLE_LOG(
                3,
                "min(body[\"leader_commit\"], before + len(entries))",
                "min(body[\"leader_commit\"], len(self.log))",
                "but the leader's message covers the log only up to index"),
        COUNTS_UNSENT_ENTRIES(
                3,
                "max(self.match[source], body[\"match\"])\n            self.next",
                "len(self.log)\n            self.next",
                "but only 1 of 3 nodes have it"),
        ANSWERS_TOO_EARLY(
                3,
                "\"client\": source}}])\n            self.replicate(now)\n            return\n",
                "\"client\": source}}])\n            self.replicate(now)\n"
                        + "            if kind == \"write\":\n"
                        + "                self.send(source, type=\"write_ok\","
                        + " in_reply_to=body[\"msg_id\"])\n"
                        + "            return\n",
                "answered a write before it was committed"),
        VOTES_TWICE(4, "self.vote in (None, source)", "True", "but it has voted for n1"),
        WINS_WITHOUT_A_MAJORITY(
                4,
                "if len(self.votes) >= self.majority:",
                "if len(self.votes) >= self.majority - 1:",
                "with only 1 vote of that term"),
        COMPARES_ONLY_THE_LENGTH(
                4,
                "(body[\"last_log_term\"], body[\"last_log_index\"]) >= (self.term_at(last), last)",
                "body[\"last_log_index\"] >= last",
                "but n2's last entry is newer (term 3) than n1's (term 1)"),
        IGNORES_A_TERM_IN_A_REPLY(
                4,
                HIGHER_TERM,
                "        if body[\"term\"] > self.term and not kind.endswith(\"_res\"):\n",
                "although it received"),
        RESTARTS_ITS_TIMER_ALWAYS(
                4,
                "        getattr(self, kind)(now, source, body)\n",
                "        getattr(self, kind)(now, source, body)\n"
                        + "        if self.role == \"follower\":\n"
                        + "            self.reset_timer(now)\n",
                "but had not heard from a leader or granted a vote"),
        IGNORES_ITS_LEADER(
                4,
                "            self.role, self.leader = \"follower\", source\n"
                        + "            self.reset_timer(now)\n",
                "            self.role, self.leader = \"follower\", source\n",
                "started an election"),
        TIMEOUTS_ARE_EQUAL(
                4,
                "now + ELECTION + self.random.randrange(ELECTION)",
                "now + ELECTION",
                "no node leads"),
        COUNTS_REPLICAS_OF_OLD_TERMS(
                5,
                "if stored > self.commit and self.term_at(stored) == self.term:",
                "if stored > self.commit:",
                "by counting replicas"),
        ADDS_NO_ENTRY_OF_ITS_TERM(
                5,
                "self.save(len(self.log) + 1, [{\"term\": self.term, \"op\": None}])",
                "pass",
                "of earlier terms cannot be committed"),
        REFUSES_WHAT_MAY_HAPPEN(
                5,
                HIGHER_TERM,
                HIGHER_TERM
                        + "            for entry in self.log[self.commit:]:\n"
                        + "                if self.role == \"leader\" and entry[\"op\"]:\n"
                        + "                    self.send(entry[\"op\"][\"client\"], type=\"error\","
                        + " code=11, in_reply_to=entry[\"op\"][\"msg_id\"])\n",
                "but the write of that value is recorded as failed"),
        READS_ITS_OWN_STATE(
                5,
                "            self.save(len(self.log) + 1, [{\"term\": self.term, \"op\": {**body,"
                        + " \"client\": source}}])\n",
                "            if kind == \"read\":\n"
                        + "                self.send(source, in_reply_to=body[\"msg_id\"],"
                        + " **self.execute(body))\n"
                        + "                return\n"
                        + "            self.save(len(self.log) + 1, [{\"term\": self.term, \"op\":"
                        + " {**body, \"client\": source}}])\n",
                "read"),
        SAVES_TOO_LATE(6, "            self.disk.flush()\n", "", "killed");

        private final int chapter;
        private final String right;
        private final String wrong;
        private final String words;

        Mistake(int chapter, String right, String wrong, String words) {
            this.chapter = chapter;
            this.right = right;
            this.wrong = wrong;
            this.words = words;
        }
    }

    @TempDir private Path folder;

    @ParameterizedTest
    @EnumSource
    void aTypicalMistakeIsNamedInItsChapter(Mistake mistake) throws IOException {
        String text = Files.readString(Python.RAFT);
        assertThat(text).contains(mistake.right);
        Path wrong = folder.resolve("wrong.py");
        String edited = text.replace(mistake.right, mistake.wrong);
        if (mistake == Mistake.COUNTS_REPLICAS_OF_OLD_TERMS) {
            // The example sends many entries at once, which hides this mistake.
            edited =
                    edited.replace("self.log[before : before + 50]", "self.log[before:before + 1]");
        }
        Files.writeString(wrong, edited);
        Course.Failure failure =
                Course.firstFailure(Python.program(wrong), ALL, Chapter.of(mistake.chapter), SEEDS);
        assertThat(failure).isNotNull();
        assertThat(failure.judgment().words()).contains(mistake.words);
        assertThat(Course.readAgain(failure.judgment().rule()).isEmpty())
                .as("where to read about " + failure.judgment().rule())
                .isEqualTo(mistake == Mistake.PRINTS_TEXT);
    }

    @Test
    void theExamplePassesAllChapters() throws IOException {
        for (Chapter chapter : Chapter.values()) {
            assertThat(Course.firstFailure(Python.program(Python.RAFT), ALL, chapter, 2)).isNull();
        }
    }
}
