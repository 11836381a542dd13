package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.ProtoFile;
import raft.harness.traffic.decode.ProtoFile.Field;
import raft.harness.traffic.decode.ProtoFile.Message;
import raft.harness.traffic.decode.Protos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A call of a .proto file that seems to read or to write a key.
 *
 * @param arguments in Python
 * @param score higher for a likelier call
 */
record GrpcRequest(ProtoFile.Method method, String arguments, int score) {
    /** What a client does. */
    enum Access {
        READ("get|read|query|lookup|fetch|range", "GET", "f\"GET {key}\""),
        WRITE("put|set|write|update|insert|store", "SET", "f\"SET {key} {value}\"");

        private final String verbs;
        private final String word;
        private final String command;

        Access(String verbs, String word, String command) {
            this.verbs = verbs;
            this.word = word;
            this.command = command;
        }

        boolean isNamedBy(String name) {
            return Stream.of(name.split("_|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])"))
                    .anyMatch(part -> part.matches("(?i)" + verbs));
        }
    }

    private static final String OTHER_CALLS =
            "(?i).*(vote|entries|heartbeat|snapshot|replicat|delete|remove|multi|batch|compare|cas$|leader|status|local|stale).*";

    /** Returns the likeliest call for an access. */
    static Optional<GrpcRequest> find(Protos protos, Access access) {
        return protos.files().stream()
                .filter(file -> Files.isRegularFile(Path.of(file.path())))
                .flatMap(file -> file.methods().values().stream())
                .filter(method -> !method.isStreaming() && !method.name().matches(OTHER_CALLS))
                .map(method -> new Filling(protos, access).request(method))
                .filter(Objects::nonNull)
                .max(Comparator.comparingInt(GrpcRequest::score));
    }

    private static boolean isCalled(Field field, String names) {
        return field.name().replace("_", "").matches("(?i)" + names);
    }

    /** Chooses the value of each field in one request. */
    private static final class Filling {
        private final Protos protos;
        private final Access access;
        private final Set<String> used = new HashSet<>();
        private boolean hasOperation;
        private String word;

        Filling(Protos protos, Access access) {
            this.protos = protos;
            this.access = access;
            this.word = access.word;
        }

        @Nullable GrpcRequest request(ProtoFile.Method method) {
            Message request = protos.type(method, true);
            if (request == null) {
                return null;
            }
            word = method.name().equals("PutAppend") ? "Put" : word;
            String arguments = arguments(request, true);
            boolean isNamed = access.isNamedBy(method.name());
            boolean isOfOther =
                    Stream.of(Access.values())
                            .anyMatch(other -> other != access && other.isNamedBy(method.name()));
            if (used.contains("key")
                    && (access == Access.READ || used.contains("value"))
                    && (isNamed || (hasOperation && !isOfOther))) {
                return new GrpcRequest(
                        method, arguments, (isNamed ? 300 : 200) - method.name().length());
            }
            return used.contains(access.command) && !isOfOther
                    ? new GrpcRequest(method, arguments, isNamed ? 1 : 0)
                    : null;
        }

        private String arguments(Message message, boolean mayNest) {
            boolean hasKey =
                    message.fields().values().stream().anyMatch(field -> isCalled(field, "key|k"));
            List<String> arguments = new ArrayList<>();
            for (Field field : message.fields().values()) {
                boolean isList =
                        field.shape() == ProtoFile.Shape.REPEATED
                                || field.shape() == ProtoFile.Shape.MAP;
                String value =
                        isList
                                ? ""
                                : switch (protos.type(message, field)) {
                                    case Message inner -> mayNest ? nested(field, inner) : "";
                                    case ProtoFile.Enumeration constants -> constant(constants);
                                    case null -> scalar(field, hasKey);
                                };
                if (!value.isEmpty()) {
                    used.add(value);
                    arguments.add(field.name() + "=" + value);
                }
            }
            return String.join(", ", arguments);
        }

        /** Of a choice of commands, only the one for this access is filled. */
        private String nested(Field field, Message inner) {
            boolean isChosen = access.isNamedBy(field.name());
            hasOperation |= isChosen;
            String arguments =
                    isChosen || field.shape() == ProtoFile.Shape.SINGLE
                            ? arguments(inner, false)
                            : "";
            return arguments.isEmpty() ? "" : "dict(" + arguments + ")";
        }

        private String constant(ProtoFile.Enumeration constants) {
            for (String name : constants.names().values()) {
                if (name.matches("(?i).*(lineari|strong).*")) {
                    return '"' + name + '"';
                }
            }
            Optional<String> operation =
                    constants.names().values().stream().filter(access::isNamedBy).findFirst();
            hasOperation |= operation.isPresent();
            return operation.map(name -> '"' + name + '"').orElse("");
        }

        private String scalar(Field field, boolean hasKey) {
            boolean isText = field.type().matches("string|bytes");
            if (isCalled(field, "key|k")) {
                return "key";
            }
            if (hasKey && isCalled(field, "value|val|v|data")) {
                return access == Access.WRITE ? "value" : "";
            }
            if (hasKey
                    && isText
                    && isCalled(
                            field, "op|operation|command|cmd|action|method|(op|command)?type")) {
                hasOperation = true;
                return '"' + word + '"';
            }
            if (!hasKey && isText && isCalled(field, "request|command|cmd|operation|query")) {
                return access.command;
            }
            if (isCalled(field, "cl(ient|erk)id")) {
                return "raftlab_grpc.CLIENT_ID";
            }
            if (isCalled(
                    field, "(seq|sequence|serial)(id|no|num|number)?|(request|req|command|op)id")) {
                return used.contains("raftlab_grpc.CLIENT_ID") || isCalled(field, "se.*")
                        ? "raftlab_grpc.next_number()"
                        : "raftlab_grpc.unique_number()";
            }
            return field.type().equals("bool")
                            && isCalled(field, "(linearizable|consistent|strong)(read)?")
                    ? "True"
                    : "";
        }
    }
}
