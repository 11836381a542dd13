package raft.harness.decode;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The .proto files of the projects. They are read when first needed; threads may share them. */
final class Protos {
    /** Declarations that come with protoc and gRPC, so projects do not have their files. */
    private static final String STANDARD =
            """
            syntax = "proto3";
            package google.protobuf;
            message Empty {}
            message Any { string type_url = 1; bytes value = 2; }
            message Timestamp { int64 seconds = 1; int32 nanos = 2; }
            message Duration { int64 seconds = 1; int32 nanos = 2; }
            message BoolValue { bool value = 1; }
            message Int32Value { int32 value = 1; }
            message Int64Value { int64 value = 1; }
            message UInt32Value { uint32 value = 1; }
            message UInt64Value { uint64 value = 1; }
            message StringValue { string value = 1; }
            message BytesValue { bytes value = 1; }
            """;

    private record Use(String path, String scope, String name) {}

    private final List<Path> projects;
    private final Map<Use, Optional<ProtoFile.Type>> resolved = new ConcurrentHashMap<>();
    private final Map<String, List<ProtoFile.Method>> methods = new HashMap<>();
    private final List<ProtoFile> files = new ArrayList<>();

    Protos(List<Path> projects) {
        this.projects = List.copyOf(projects);
    }

    /** Returns the declarations of the method with this gRPC path; several files may have one. */
    synchronized List<ProtoFile.Method> methods(String path) {
        if (files.isEmpty()) {
            files.add(ProtoParser.parse("", STANDARD));
            projects.forEach(project -> files.addAll(ProtoSearch.in(project)));
            for (ProtoFile file : files) {
                file.methods()
                        .forEach(
                                (name, method) ->
                                        methods.computeIfAbsent(name, _ -> new ArrayList<>())
                                                .add(method));
            }
        }
        return methods.getOrDefault(path, List.of());
    }

    /** Returns the type that a name means inside a message or a service, or null if none does. */
    ProtoFile.@Nullable Type type(ProtoFile file, String scope, String name) {
        return resolved.computeIfAbsent(new Use(file.path(), scope, name), this::resolve)
                .orElse(null);
    }

    private Optional<ProtoFile.Type> resolve(Use use) {
        if (use.name().startsWith(".")) {
            return nearest(use.path(), use.name().substring(1));
        }
        String scope = use.scope() + ".";
        Optional<ProtoFile.Type> type = nearest(use.path(), scope + use.name());
        while (type.isEmpty() && !scope.isEmpty()) {
            scope = scope.substring(0, scope.lastIndexOf('.', scope.length() - 2) + 1);
            type = nearest(use.path(), scope + use.name());
        }
        return type;
    }

    /** Import paths depend on the build, so the file with the most similar path stands in. */
    private Optional<ProtoFile.Type> nearest(String path, String fullName) {
        return files.stream()
                .filter(file -> file.types().containsKey(fullName))
                .max(Comparator.comparingInt(file -> commonLength(path, file.path())))
                .map(file -> file.types().get(fullName));
    }

    private static int commonLength(String one, String other) {
        int length = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        return length < 0 ? Integer.MAX_VALUE : length;
    }
}
