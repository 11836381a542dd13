package raft.harness.virtual.bin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.Rules;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Node n1 is a store that loses some answers to writes. Node n2 refuses every request. */
final class RepeatedWritesTest {
    private final Map<JsonNode, JsonNode> values = new HashMap<>();
    private final Set<String> applied = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean filters;
    private int answerCount;
    private int copyCount;

    @TempDir Path folder;

    private final class Node implements StepNode {
        @Override
        public Answer start(String init) {
            return step(init);
        }

        @Override
        public Answer step(String line) {
            JsonNode input = Message.JSON.readTree(line);
            String me = input.path("dest").asString();
            String client = input.path("src").asString();
            JsonNode request = input.path("body");
            String type = request.path("type").asString();
            ObjectNode answer = body(type + "_ok");
            boolean isLost = false;
            if (me.equals("n2") && !type.equals("init")) {
                answer = body("error").put("code", 11);
            } else if (type.equals("read")) {
                answer.set("value", values.get(request.path("key")));
            } else if (type.equals("write")) {
                boolean isNew = applied.add(client + " " + request.path("msg_id"));
                copyCount += isNew ? 0 : 1;
                if (isNew || !filters) {
                    values.put(request.path("key"), request.path("value"));
                }
                isLost = ++answerCount % 4 == 0;
            }
            answer.set("in_reply_to", request.path("msg_id"));
            Message step = Message.of(me, Message.LAB, body("step"));
            return new Answer(
                    isLost ? List.of(step) : List.of(Message.of(me, client, answer), step), "");
        }

        private static ObjectNode body(String type) {
            return Message.JSON.createObjectNode().put("type", type);
        }

        @Override
        public boolean killAtSave(int changes) {
            return false;
        }

        @Override
        public boolean loseUnsynced() {
            return false;
        }

        @Override
        public void kill() {}

        @Override
        public boolean terminate() {
            return true;
        }

        @Override
        public void close() {}
    }

    private SimRun.Result run(String promise) throws IOException {
        Program program = Program.find("true", List.of());
        SimOptions options = SimOptions.defaults(1, 2);
        ProgramSettings settings =
                new ProgramSettings(
                        program,
                        Abilities.of(Message.JSON.readTree("{\"lab\":{" + promise + "}}")),
                        Scenario.members(options),
                        1,
                        false,
                        options.network(),
                        folder);
        NodeCode code =
                NodeCode.of(
                        ProgramFiles.of(program),
                        _ -> {
                            try {
                                return new StepCluster(settings, _ -> new Node(), warnings::add);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        null);
        return SimRun.run(
                new Scenario(
                        options,
                        FaultPlan.NONE,
                        3_000_000_000L,
                        60,
                        10,
                        Load.USUAL.timeout().toNanos(),
                        "register:keys=2,cas=off",
                        null),
                code,
                null);
    }

    @Test
    void programWithoutThePromiseGetsEachWriteOnce() throws IOException {
        assertThat(run("").judgment().words()).isEmpty();
        assertThat(copyCount).isZero();
    }

    @Test
    void programThatKeepsThePromiseIsValidAlthoughCopiesAreRefused() throws IOException {
        filters = true;
        SimRun.Result result = run("\"retries\":true");

        assertThat(result.judgment().words()).isEmpty();
        assertThat(copyCount).isGreaterThan(10);
        assertThat(result.coverage().goals().reached()).contains(CoverageGoal.REPEATED_WRITE);
        assertThat(warnings).isEmpty();
    }

    @Test
    void clientsNoticeAWriteThatIsAppliedTwice() throws IOException {
        assertThat(run("\"retries\":true").judgment().rule()).isEqualTo(Rules.LINEARIZABILITY);
    }
}
