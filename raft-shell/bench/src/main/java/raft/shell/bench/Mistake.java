package raft.shell.bench;

import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A mistake that somebody has made in a Raft, as edits of its source.
 *
 * @param id begins with "OK" for a correct variant, which must not be reported
 * @param rules those that the node with the mistake breaks itself
 * @param behaviours for a stall, what that node may be seen to do; otherwise empty
 * @param line a text that begins in the faulty line
 * @param witness a condition ("when") that holds before a statement ("before") if the mistake is
 *     about to take effect
 */
record Mistake(
        String id,
        String title,
        JsonNode edits,
        List<String> rules,
        List<String> behaviours,
        String line,
        JsonNode witness) {
    static final Mistake NONE =
            new Mistake(
                    "OK",
                    "",
                    MissingNode.getInstance(),
                    List.of(),
                    List.of(),
                    "",
                    MissingNode.getInstance());

    /** What a node prints when its mistake takes effect. */
    static final String WITNESS = "the mutant takes effect";

    /** Takes away the lab's extension, and all names of messages and fields that the lab knows. */
    private static final List<String> DISGUISE =
            List.of(
                    "body.get(\"lab\")",
                    "None",
                    "request_vote_res",
                    "ballot",
                    "request_vote",
                    "canvass",
                    "append_entries_res",
                    "synced",
                    "append_entries",
                    "sync",
                    "vote_granted",
                    "yes",
                    "term",
                    "epoch",
                    "leader_commit",
                    "stable");

    /** Returns the mistakes of examples/raft.py. */
    static List<Mistake> all() throws IOException {
        return in("raft-shell/bench/mistakes");
    }

    /** Returns the mistakes in a folder of the project. */
    static List<Mistake> in(String folder) throws IOException {
        try (Stream<Path> files = Files.list(Home.folder().resolve(folder))) {
            return files.sorted()
                    .map(JsonMapper.shared()::readTree)
                    .map(json ->
                            new Mistake(
                                    json.path("id").asString(),
                                    json.path("title").asString(),
                                    json.path("edits"),
                                    json.path("rules")
                                            .valueStream()
                                            .map(JsonNode::asString)
                                            .toList(),
                                    json.path("behaviour")
                                            .valueStream()
                                            .map(JsonNode::asString)
                                            .toList(),
                                    json.path("line").asString(""),
                                    json.path("witness")))
                    .toList();
        }
    }

    boolean isHarmless() {
        return id.startsWith("OK");
    }

    /** Returns the text of a file of the project, with this mistake. */
    String appliedTo(String source) throws IOException {
        String text = Files.readString(Home.folder().resolve(source));
        for (JsonNode edit : edits) {
            String find = edit.path("find").asString();
            if (!text.contains(find) || text.indexOf(find) != text.lastIndexOf(find)) {
                throw new IOException(
                        id + " needs this text exactly once in " + source + ": " + find);
            }
            text = text.replace(find, edit.path("replace").asString());
        }
        return text;
    }

    /**
     * Adds a line that prints {@link #WITNESS}. Its code is encoded, because its words would lead
     * the lab's pointers to it.
     */
    String witnessed(String text) {
        if (witness.isMissingNode()) {
            return text;
        }
        int start = text.lastIndexOf('\n', text.indexOf(witness.path("before").asString())) + 1;
        String rest = text.substring(start);
        String code =
                "(%s) and __import__('os').write(2, b'%s\\n')"
                        .formatted(witness.path("when").asString(), WITNESS);
        return text.substring(0, start)
                + rest.substring(0, rest.length() - rest.stripLeading().length())
                + "eval(bytes.fromhex('%s'), {**globals(), **locals()})\n"
                        .formatted(HexFormat.of().formatHex(code.getBytes(StandardCharsets.UTF_8)))
                + rest;
    }

    /**
     * Writes the program with this mistake, and returns its path.
     *
     * @param disguised whether it runs in real time, with names that the lab does not know
     */
    Path write(Path folder, boolean disguised) throws IOException {
        String text = appliedTo("examples/raft.py");
        text = disguised ? text : witnessed(text);
        for (int i = 0; disguised && i < DISGUISE.size(); i += 2) {
            text = text.replace(DISGUISE.get(i), DISGUISE.get(i + 1));
        }
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve(id + ".py"), text),
                PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
