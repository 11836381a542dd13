package raft.shell.subject;

import static raft.shell.subject.GrpcRequest.isCalled;

import org.jspecify.annotations.Nullable;

import raft.harness.decode.ProtoFile;
import raft.harness.decode.ProtoFile.Field;
import raft.harness.decode.ProtoFile.Message;
import raft.harness.decode.Protos;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The draft of a client for the gRPC service of a project. Where an answer can mean two things, the
 * draft reports an unknown outcome, which accuses nobody.
 */
record GrpcClient(Path project, Protos protos, GrpcRequest read, GrpcRequest write) {
    private static final String SUCCESS =
            "(is)?(success|successful|succeeded|ok|accepted|committed|result|status|ack|verdict)";
    private static final String ERROR = "(err|error)(msg|message|code)?";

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

    String text() throws IOException {
        boolean hasOneService = service(read).equals(service(write));
        try (InputStream template = GrpcClient.class.getResourceAsStream("grpc_client.py.txt")) {
            return new String(
                            Objects.requireNonNull(template).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("@READ@", call("store", read))
                    .replace("@RESULT@", result())
                    .replace(
                            "@WRITE@",
                            call(hasOneService ? "store" : "writer", write)
                                    + "\n"
                                    + refusal(Stream.concat(redirects(write), failures(write)), ""))
                    .replace(
                            "@SERVICES@",
                            "store = "
                                    + service(read)
                                    + (hasOneService ? "" : "\nwriter = " + service(write)));
        }
    }

    private String service(GrpcRequest call) {
        return "raftlab_grpc.Service(%s, \"%s\")"
                .formatted(
                        JsonMapper.shared().writeValueAsString(file(call)),
                        call.method().service());
    }

    private static String call(String service, GrpcRequest call) {
        return "answer = %s.call(node, \"%s\", %s)"
                .formatted(service, call.method().name(), call.arguments());
    }

    private String result() {
        Field value =
                Stream.of("value|val|v", "data|result|response|reply|output", "message|msg")
                        .flatMap(names -> fields(read, names, false))
                        .filter(field -> field.shape() != ProtoFile.Shape.REPEATED)
                        .findFirst()
                        .orElse(null);
        List<String> missing =
                fields(read, ERROR + "|status|code|message|msg", false)
                        .map(field -> "raftlab_grpc.is_missing(answer, \"" + field.name() + "\")")
                        .toList();
        List<String> absent = flags(read, "(key|is)?(found|exists?|present)", "not ").toList();
        String hint =
                missing.isEmpty() && absent.isEmpty()
                        ? "(\"if the key is only missing, let 'read' return None here\")"
                        : "";
        return refusal(redirects(read), "")
                + branch(missing.stream(), "return None")
                + refusal(failures(read), hint)
                + branch(absent.stream(), "return None")
                + (value == null
                        ? "    raise NotImplementedError(\"return the value that is in 'answer'\")"
                        : "    return answer."
                                + value.name()
                                + (value.type().matches(".*(32|64)") && absent.isEmpty()
                                        ? " or None"
                                        : ""));
    }

    private Stream<String> redirects(GrpcRequest call) {
        return Stream.concat(
                flags(call, "(is)?(wrongleader|notleader|redirect(ed)?)", ""),
                flags(call, "isleader", "not "));
    }

    private Stream<String> failures(GrpcRequest call) {
        List<String> flags =
                Stream.concat(flags(call, SUCCESS, "not "), flags(call, ERROR, "")).toList();
        return !flags.isEmpty()
                ? flags.stream()
                : fields(call, ERROR + "|status(code)?|code", false)
                        .map(field -> "raftlab_grpc.is_error(answer, \"" + field.name() + "\")");
    }

    private Stream<String> flags(GrpcRequest call, String names, String negation) {
        return fields(call, names, true).map(field -> negation + "answer." + field.name());
    }

    private Stream<Field> fields(GrpcRequest call, String names, boolean areFlags) {
        Message answer = protos.type(call.method(), false);
        return answer == null
                ? Stream.empty()
                : answer.fields().values().stream()
                        .filter(
                                field ->
                                        isCalled(field, names)
                                                && field.type().equals("bool") == areFlags);
    }

    private static String refusal(Stream<String> conditions, String arguments) {
        return branch(conditions, "raise Refused" + arguments);
    }

    private static String branch(Stream<String> conditions, String statement) {
        String condition = conditions.collect(Collectors.joining(" or "));
        return condition.isEmpty() ? "" : "    if " + condition + ":\n        " + statement + "\n";
    }
}
