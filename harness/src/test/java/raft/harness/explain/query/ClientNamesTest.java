package raft.harness.explain.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryIndex;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

final class ClientNamesTest {
    @TempDir private Path folder;

    /**
     * Returns the client of each operation.
     *
     * @param operations processes, one after the other; "?" marks an unknown outcome
     */
    private String clients(String workload, int concurrency, String operations) throws IOException {
        String model = workload.equals(ClientNames.SESSION) ? "store" : "cas-register";
        List<String> lines = new ArrayList<>();
        lines.add(
                "{\"schema\":1,\"run\":\"r\",\"workload\":\"%s\",\"model\":\"%s\",\"nodes\":[],\"seed\":1}"
                        .formatted(workload, model));
        for (String operation : operations.split(" ", -1)) {
            for (String type : List.of("invoke", operation.endsWith("?") ? "info" : "ok")) {
                lines.add(
                        "{\"time\":%d,\"process\":%s,\"type\":\"%s\",\"f\":\"write\",\"value\":1}"
                                .formatted(lines.size(), operation.replace("?", ""), type));
            }
        }
        try (var history = HistoryIndex.open(Files.write(folder.resolve("h.jsonl"), lines))) {
            var names = new ClientNames(history, concurrency);
            List<String> clients = new ArrayList<>();
            for (int i = 0; i < history.size(); i += 2) {
                clients.add(names.nameOf(history.process(i)));
            }
            return String.join(" ", clients);
        }
    }

    @Test
    void aClientKeepsItsNameAfterAnUnknownOutcome() throws IOException {
        assertThat(clients("register", 10, "3? 4 13? 23")).isEqualTo("3 4 3 3");
    }

    @Test
    void aFileAloneShowsHowManyClientsItHas() throws IOException {
        assertThat(clients("register", 0, "0? 1? 2 4? 3 7")).isEqualTo("0 1 2 1 0 1");
    }

    @Test
    void processesThatDoNotFollowEachOtherStayApart() throws IOException {
        assertThat(clients("register", 0, "0 1 10 11")).isEqualTo("0 1 10 11");
    }

    @Test
    void eachWorkloadOfASessionHasItsOwnClients() throws IOException {
        String operations = "0? 1000000 1000000000 1000000001? 1000000003 5000000000";

        assertThat(clients(ClientNames.SESSION, 0, operations))
                .isEqualTo("0 0 w1.0 w1.1 w1.1 w5.0");
    }
}
