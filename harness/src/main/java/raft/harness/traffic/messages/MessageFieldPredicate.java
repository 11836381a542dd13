package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

/**
 * A property that sets some messages apart from the others of their sort, for example "successes
 * whose status is busy". It tests {@link Rpc#marks}.
 *
 * @param value {@link #ANY} tests whether the message has the field at all
 */
record MessageFieldPredicate(Sort sort, String path, String value, boolean isNegated) {
    /** The path of the mark that holds the message's types and its label. */
    static final String TYPE = "(type)";

    /** The path of the mark that lists the fields of Raft that the message has. */
    static final String FIELDS = "(fields)";

    /** The mark of a value that differs from message to message, such as an index or an ID. */
    static final String ANY = "(any)";

    /** The mark of a value that is large enough to hold entries. */
    static final String BULK = "(data)";

    /** The kind of a message, and what it answers in the plain reading. */
    record Sort(RpcKind kind, @Nullable Boolean yes) {
        static Sort of(Rpc rpc) {
            return new Sort(rpc.kind, rpc.yes);
        }

        boolean isYes() {
            return Boolean.TRUE.equals(yes);
        }

        boolean isNo() {
            return Boolean.FALSE.equals(yes);
        }
    }

    boolean matches(Rpc rpc) {
        String mark = rpc.marks.get(path);
        boolean has = mark != null && (value.equals(ANY) || value.equals(mark));
        return has != isNegated && sort.equals(Sort.of(rpc));
    }

    boolean isOfField() {
        return !path.equals(TYPE) && !path.equals(FIELDS);
    }

    /** Describes the messages, for example "with 'status: busy'". */
    String words() {
        String with = isNegated ? "without" : "with";
        return switch (path) {
            case TYPE -> "%s the type '%s'".formatted(with, value);
            case FIELDS -> "%s exactly the fields '%s'".formatted(with, value);
            default -> "%s '%s'".formatted(with, value.equals(ANY) ? path : path + ": " + value);
        };
    }
}
