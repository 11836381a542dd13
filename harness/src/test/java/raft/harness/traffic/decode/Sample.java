package raft.harness.traffic.decode;

import raft.harness.traffic.decode.Connection.Side;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A connection between two small programs that use the real library of an encoding. The expected
 * messages are the values that the programs were given to send. A few samples wrap the output of
 * the library in a framing of their own.
 */
record Sample(String name, JsonNode recording) {
    private static final List<String> FILES =
            List.of("pickle", "xmlrpc", "msgpack", "gob", "grpc", "sockets");

    static final Path FOLDER = Path.of("src/test/resources/raft/harness/traffic/decode");
    static final Decoders DECODERS = new Decoders(List.of(FOLDER), null);

    static List<Sample> all() throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (String file : FILES) {
            for (String line : Files.readAllLines(FOLDER.resolve(file + ".jsonl"))) {
                JsonNode recording = Wire.JSON.readTree(line);
                samples.add(new Sample(file + ": " + recording.path("name").asString(), recording));
            }
        }
        return samples;
    }

    Wire play(Decoders decoders, long seed, UnaryOperator<byte[]> change) {
        Wire wire = new Wire(decoders, seed);
        for (JsonNode read : recording.path("reads")) {
            byte[] bytes = Base64.getDecoder().decode(read.path(1).asString());
            wire.send(Side.valueOf(read.path(0).asString()), change.apply(bytes));
        }
        return wire;
    }

    @Override
    public String toString() {
        return name;
    }
}
