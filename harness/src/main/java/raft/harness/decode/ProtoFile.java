package raft.harness.decode;

import java.util.Map;

/**
 * The declarations of one .proto file that are needed to read messages.
 *
 * @param path where the file is, to tell apart files that declare the same names
 * @param types messages and enums by their full names
 * @param methods methods by their gRPC paths, such as "/raft.Raft/Vote"
 */
record ProtoFile(String path, Map<String, Type> types, Map<String, Method> methods) {
    /** A message or an enum. */
    sealed interface Type {}

    record Message(ProtoFile file, String name, Map<Integer, Field> fields) implements Type {}

    record Enumeration(Map<Integer, String> names) implements Type {}

    /** A field. The type of a map is the message that holds one key and one value. */
    record Field(String name, String type, Shape shape) {}

    enum Shape {
        /** The field is zero if it is left out. */
        IMPLICIT,
        OPTIONAL,
        REPEATED,
        MAP
    }

    record Method(
            ProtoFile file, String service, String request, String answer, boolean isStreaming) {}
}
