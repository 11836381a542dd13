package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.support.text.PackagedText;
import raft.harness.traffic.decode.Protos;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The draft of a client for the gRPC service of a project. It has only the requests; the kit's
 * raftlab_grpc_answers.py reads the answers.
 */
record GrpcClient(Path project, Protos protos, GrpcRequest read, GrpcRequest write) {
    /** Returns null if no .proto file has calls that read and write a key. */
    static @Nullable GrpcClient find(Path project) throws IOException {
        Protos protos = new Protos(List.of(project));
        Optional<GrpcRequest> read = GrpcRequest.find(protos, GrpcRequest.Access.READ);
        Optional<GrpcRequest> write = GrpcRequest.find(protos, GrpcRequest.Access.WRITE);
        return read.isEmpty() || write.isEmpty()
                ? null
                : new GrpcClient(project.toRealPath(), protos, read.get(), write.get());
    }

    /** Names the calls and their file. */
    String origin() {
        return Stream.of(read, write)
                        .map(call -> call.method().name())
                        .distinct()
                        .collect(Collectors.joining(" and "))
                + " in "
                + file(read);
    }

    private String file(GrpcRequest call) {
        return project.relativize(Path.of(call.method().file())).toString();
    }

    String text() {
        boolean hasOneService = service(read).equals(service(write));
        return PackagedText.of(GrpcClient.class, "grpc_client.py.txt")
                .replace("@READ@", call("store", read))
                .replace("@WRITE@", call(hasOneService ? "store" : "writer", write))
                .replace(
                        "@SERVICES@",
                        "store = "
                                + service(read)
                                + (hasOneService ? "" : "\nwriter = " + service(write)));
    }

    private String service(GrpcRequest call) {
        return "raftlab_grpc.Service(%s, \"%s\")"
                .formatted(
                        JsonMapper.shared().writeValueAsString(file(call)),
                        call.method().service());
    }

    private static String call(String service, GrpcRequest call) {
        return "%s.call(node, \"%s\", %s)"
                .formatted(service, call.method().name(), call.arguments());
    }
}
