package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.databind.JsonNode;

/** Takes the messages of one direction out of the arrays of msgpack-rpc. */
final class MessagePackRpc {
    private final Link link;

    /** Whether an array has shown that the program only uses arrays of its own design. */
    private boolean isRuledOut;

    MessagePackRpc(Link link) {
        this.link = link;
    }

    Decoded unwrap(Decoded message) {
        Decoded inner = isRuledOut || !message.body().isArray() ? null : inner(message.body());
        isRuledOut = inner == null;
        return inner == null ? message : inner;
    }

    private @Nullable Decoded inner(JsonNode array) {
        int kind = array.path(0).isInt() ? array.path(0).intValue() : -1;
        JsonNode second = array.path(1);
        if (kind == 2 && array.size() == 3 && second.isString() && array.path(2).isArray()) {
            return of(Values.parameters(array.path(2)))
                    .inCall(second.stringValue(), Part.REQUEST, -1);
        }
        if (array.size() != 4 || !(second.isInt() || second.isLong()) || second.longValue() < 0) {
            return null;
        }
        long id = second.longValue();
        if (kind == 0 && array.path(2).isString() && array.path(3).isArray()) {
            String method = array.path(2).stringValue();
            Unreadable.unless(method.length() <= 256, "the name of a method is too long");
            link.opened(id, method);
            return of(Values.parameters(array.path(3))).inCall(method, Part.REQUEST, id);
        }
        Link.Call call = kind == 1 ? link.answered(id) : null;
        if (call == null) {
            return null;
        }
        return of(array.path(2).isNull() ? array.path(3) : Values.MISSING)
                .inCall(call.label(), Part.ANSWER, id);
    }

    private static Decoded of(JsonNode body) {
        return Decoded.of(body, "msgpack-rpc");
    }
}
