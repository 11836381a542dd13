package raft.harness.traffic.decode;

import java.util.List;
import java.util.Map;

/**
 * The declarations of one .proto file that are needed to read messages.
 *
 * @param path where the file is, to tell apart files that declare the same names
 * @param imports as they are written
 * @param types messages and enums by their full names
 * @param methods methods by their gRPC paths, such as "/raft.Raft/Vote"
 */
public record ProtoFile(
        String path, List<String> imports, Map<String, Type> types, Map<String, Method> methods) {
    /** A message or an enum. */
    public sealed interface Type {}

    /**
     * @param file the path of its file
     */
    public record Message(String file, String name, Map<Integer, Field> fields) implements Type {
        String simpleName() {
            return name.substring(name.lastIndexOf('.') + 1);
        }
    }

    /**
     * @param names in the order of the file, so the first is the default
     */
    public record Enumeration(Map<Integer, String> names) implements Type {}

    /**
     * A field. The type of a map is the message that holds one key and one value.
     *
     * @param preset its default as it is written, or ""
     */
    public record Field(String name, String type, Shape shape, String preset) {}

    /** How often a field occurs. */
    public enum Shape {
        /** The field has its default if it is left out. */
        SINGLE,
        /**
         * It is a part of a oneof, or proto3 marks it as optional. So its absence means something.
         */
        OPTIONAL,
        REPEATED,
        MAP
    }

    /**
     * @param file the path of its file
     */
    public record Method(
            String file,
            String service,
            String name,
            String request,
            String answer,
            boolean isStreaming) {}
}
