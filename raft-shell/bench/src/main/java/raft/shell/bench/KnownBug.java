package raft.shell.bench;

import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A bug of docs/track-record.md, as in track-record.json. The last four fields are its signs, which
 * tell it from the other bugs of its version.
 *
 * @param replay the options of {@code test} that show it; $P is the folder of plans
 * @param rules the beginnings of the names of the rules that it may break
 * @param with the preconditions that its finding must have
 * @param without those that it must not have
 * @param output a text that some node must have printed
 */
record KnownBug(
        String id,
        String replay,
        List<String> rules,
        List<String> with,
        List<String> without,
        String output) {
    /**
     * @param options the settings of the store with which its bugs show
     */
    record Release(String store, String version, String options, List<KnownBug> bugs) {
        String name() {
            return store + "-" + version;
        }
    }

    static List<Release> releases() {
        return List.of(
                JsonMapper.shared()
                        .readValue(
                                Home.folder().resolve("raft-shell/bench/track-record.json"),
                                Release[].class));
    }

    /**
     * @param finding a line of findings.jsonl
     */
    boolean explains(JsonNode finding) throws IOException {
        List<String> preconditions =
                finding.path("preconditions").valueStream().map(JsonNode::asString).toList();
        return rules.stream().anyMatch(finding.path("rule").asString()::startsWith)
                && preconditions.containsAll(with)
                && Collections.disjoint(preconditions, without)
                && (output.isEmpty() || wasPrintedIn(Path.of(finding.path("run").asString())));
    }

    private boolean wasPrintedIn(Path run) throws IOException {
        try (Stream<Path> nodes = Files.list(run.resolve("nodes"))) {
            for (Path node : nodes.toList()) {
                if (Files.readString(node.resolve("node.log"), StandardCharsets.ISO_8859_1)
                        .contains(output)) {
                    return true;
                }
            }
        }
        return false;
    }
}
