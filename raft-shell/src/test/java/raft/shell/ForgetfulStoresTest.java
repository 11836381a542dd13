package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.real.netns.Namespaces;
import raft.harness.workload.Workloads;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Takes each workload and each kind of client, with a correct store and with one that forgets at a
 * restart. No correct store may be accused, and no forgetful one may pass.
 */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@Tag("nightly") // For each change, EvidenceTest takes all workloads in virtual time.
@NeedsPrograms("python3")
final class ForgetfulStoresTest {
    private static final Path FILES =
            Path.of("src/test/resources/raft/shell/durability").toAbsolutePath();
    private static final String TRANSACTIONS = Workloads.TRANSACTIONS + ":isolation=serializable";
    private static final List<String> REGISTERS = List.of("register", "cas-register");
    private static final List<String> BOTH = List.of("register", "cas-register", TRANSACTIONS);

    /** The node stays down until the workload ends, so only the final phase can see a loss. */
    private static final String PLAN =
            """
            {"schema": 3, "faults": [{"id": 1, "kind": "kill-all", "trigger": "write-acknowledged",
              "startMillis": 2000, "endMillis": 60000}]}
            """;

    /**
     * @param protocol the argument of store.py, or "" for our own node
     * @param served the workloads that this client can send
     */
    record Client(String name, String protocol, List<String> served, List<String> options) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static final List<Client> CLIENTS =
            List.of(
                    new Client("our protocol", "", Workloads.names(), List.of()),
                    new Client("virtual time", "steps", BOTH, List.of()),
                    new Client("real time", "real-time", BOTH, List.of()),
                    new Client(
                            "the kit",
                            "lines",
                            BOTH,
                            List.of("--client", "python3 " + FILES.resolve("kit_client.py"))),
                    new Client(
                            "lines of JSON",
                            "lines",
                            BOTH,
                            List.of("--client", "python3 " + FILES.resolve("plain_client.py"))),
                    new Client(
                            "HTTP",
                            "http",
                            REGISTERS,
                            List.of(
                                    "--http-read",
                                    "GET /{key}",
                                    "--http-write",
                                    "PUT /{key} {value}",
                                    "--http-cas",
                                    "PUT /{key} {old},{value}")),
                    new Client("Redis", "redis", REGISTERS, List.of("--redis")));

    @TempDir private Path folder;

    static Stream<Arguments> pairs() {
        return CLIENTS.stream()
                .flatMap(client ->
                        Stream.concat(Workloads.names().stream(), Stream.of(TRANSACTIONS))
                                .map(workload -> Arguments.of(client, workload)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void onlyTheForgetfulStoreFails(Client client, String workload) throws IOException {
        Commands.Ended correct = test(client, workload, true);
        if (client.served.contains(workload)) {
            assertThat(correct.status()).as("%s", correct).isZero();
            Commands.Ended forgetful = test(client, workload, false);
            assertThat(forgetful.status()).as("%s", forgetful).isEqualTo(1);
        } else {
            // A workload that cannot be sent gets no verdict on any store.
            assertThat(correct.status()).as("%s", correct).isEqualTo(254);
        }
    }

    private Commands.Ended test(Client client, String workload, boolean keeps) throws IOException {
        Path plan = Files.writeString(folder.resolve("plan.json"), PLAN);
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "test",
                                "--workload",
                                workload,
                                "--plan",
                                plan.toString(),
                                "--store",
                                folder.resolve("runs").toString()));
        words.addAll(List.of("--nodes 1 --time-limit 3s --timeout 5s --seed 1".split(" ")));
        words.addAll(client.options);
        String store = FILES.resolve("store.py").toString();
        String memory = keeps ? "keeps" : "forgets";
        if (client.protocol.isEmpty()) {
            words.addAll(List.of("--cluster", "sim"));
            words.addAll(
                    keeps ? List.of() : List.of("--bug", FILES.resolve("forgets.json").toString()));
        } else if (client.options.isEmpty()) {
            words.addAll(List.of("--bin", store, "--", client.protocol, memory));
        } else {
            assumeTrue(Namespaces.problem().isEmpty(), Namespaces::problem);
            Path project = Files.createDirectories(folder.resolve("project"));
            words.addAll(
                    List.of(
                            "--run",
                            String.join(" ", "python3", store, client.protocol, memory),
                            "--port",
                            "80",
                            "--workdir",
                            project.toString()));
        }
        var out = new StringWriter();
        var err = new StringWriter();
        int status = Commands.execute(out, err, words.toArray(String[]::new));
        return new Commands.Ended(status, out.toString(), err.toString());
    }
}
