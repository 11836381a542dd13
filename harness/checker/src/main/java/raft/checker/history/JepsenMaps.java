package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Reads and writes Jepsen's operations as maps: EDN, as in history.edn, or the same fields as JSON.
 * The maps follow each other, or are all in one list. {@link JepsenEvents} knows what they mean.
 */
final class JepsenMaps {
    private final Cursor in;
    private final boolean json;
    private final Remarks remarks;
    private final JepsenEvents events;
    private final UnknownFields unknownFields = new UnknownFields(this::quoted);

    /** The fields of the map that is being read. */
    private static final class Fields {
        private @Nullable Value type;
        private @Nullable Value process;
        private @Nullable Value f;
        private @Nullable Value value;
        private @Nullable Long index;
        private @Nullable Long time;
        private boolean isFinal;
        private Value key = Value.NIL;
        private Value error = Value.NIL;
        private final List<String> unknown = new ArrayList<>(0);

        void set(String name, Value given) {
            switch (name) {
                case "type" -> type = given;
                case "process" -> process = given;
                case "f" -> f = given;
                case "value" -> value = given;
                // Jepsen writes -1 for an operation without an index.
                case "index" -> index = given.equals(Value.of(-1)) ? null : number(given);
                case "time" -> time = number(given);
                case "final?", "final" -> isFinal = given.equals(new Value.Bool(true));
                case "key" -> key = given;
                case "error" -> error = given;
                case "node", "exception" -> {
                    // Jepsen adds these for people. They do not change the outcome.
                }
                default -> unknown.add(name);
            }
        }

        private static @Nullable Long number(Value value) {
            return value instanceof Value.Int(long number) ? (Long) number : null;
        }
    }

    JepsenMaps(Cursor in, boolean json, Remarks remarks, JepsenEvents events) {
        this.remarks = remarks;
        this.in = in;
        this.json = json;
        this.events = events;
    }

    void read() throws HistoryFormatException {
        if (json) {
            Json.eachObject(in, this::object);
        } else {
            maps();
        }
        if (events.eventCount() == 0) {
            throw in.error("this file has no operations");
        }
        unknownFields.end(remarks);
        events.end();
    }

    private void maps() throws HistoryFormatException {
        Edn.skipSpace(in);
        boolean vector = in.peek() == '[' || in.peek() == '(';
        char close = in.peek() == '(' ? ')' : ']';
        if (vector) {
            in.next();
        }
        while (true) {
            in.forget();
            Edn.skipSpace(in);
            if (in.atEnd()) {
                if (vector) {
                    throw in.error("the vector of operations is not closed");
                }
                return;
            }
            if (vector && in.peek() == close) {
                in.next();
                Edn.skipSpace(in);
                if (!in.atEnd()) {
                    throw in.error(
                            "text follows the vector of operations; put all operations into one"
                                    + " vector");
                }
                return;
            }
            map();
        }
    }

    private void map() throws HistoryFormatException {
        int at = in.position();
        if (in.peek() == '#') {
            Edn.skipTag(in);
        }
        if (in.peek() != '{') {
            throw in.error("expected a map with an operation, not " + in.here());
        }
        var fields = new Fields();
        Edn.entries(in, (name, value) -> fields.set(Value.plain(name), value));
        add(at, fields);
    }

    private void object() throws HistoryFormatException {
        int at = in.position();
        var fields = new Fields();
        for (boolean more = Json.open(in); more; more = Json.more(in, '}')) {
            fields.set(Json.name(in), Json.value(in));
        }
        add(at, fields);
    }

    private void add(int at, Fields fields) throws HistoryFormatException {
        HistoryEvent.Type type = JepsenEvents.type(name(at, "type", fields.type));
        if (type == null) {
            throw in.errorAt(at, quoted("type") + " must be invoke, ok, fail or info");
        }
        // Elle needs no function and no process, so some of its examples have none.
        boolean nameless = fields.f == null || fields.f instanceof Value.Nil;
        String f =
                nameless && JepsenEvents.isTransaction(fields.value)
                        ? TxnStep.FUNCTION
                        : name(at, "f", fields.f);
        if (fields.process == null
                && JepsenEvents.isTransaction(fields.value)
                && fields.unknown.isEmpty()) {
            fields.process = Value.of(0);
            remarks.sawNoProcess();
        }
        if (fields.process == null) {
            throw in.errorAt(at, "this operation has no " + quoted("process"));
        }
        var raw =
                new JepsenEvents.Raw(
                        type,
                        fields.process,
                        f,
                        fields.key,
                        fields.value,
                        fields.error instanceof Value.Nil ? null : Value.plain(fields.error),
                        fields.index,
                        fields.time,
                        fields.isFinal);
        HistoryEvent event = events.add(in, at, raw);
        if (event.process() != HistoryEvent.NEMESIS) {
            unknownFields.event(in, at, event, fields.value != null, fields.unknown);
        }
    }

    private String name(int at, String field, @Nullable Value value) throws HistoryFormatException {
        if (value instanceof Value.Text(String text)) {
            // Some programs keep the colon when they write a keyword as JSON.
            return json && text.startsWith(":") ? text.substring(1) : text;
        }
        throw in.errorAt(at, "this operation has no " + quoted(field));
    }

    private String quoted(String field) {
        return json ? '"' + field + '"' : ":" + field;
    }

    static String edn(History history) {
        boolean hasTimes = HistoryEvent.haveTimes(history.events());
        var out = new StringBuilder();
        for (HistoryEvent event : history.events()) {
            boolean nemesis = event.process() == HistoryEvent.NEMESIS;
            out.append("{:index ").append(event.index());
            out.append(hasTimes ? ", :time " + event.timeNanos() : "");
            out.append(", :process ").append(nemesis ? ":nemesis" : Long.toString(event.process()));
            out.append(", :type :").append(event.type().name().toLowerCase(Locale.ROOT));
            out.append(", :f :").append(event.f());
            if (!(event.key() instanceof Value.Nil)) {
                out.append(", :key ");
                Edn.write(out, event.key());
            }
            out.append(", :value ");
            Edn.write(out, event.value());
            String error = event.statedError();
            if (error != null && !event.isFinal()) {
                out.append(", :error ");
                Json.write(out, error);
            }
            out.append(event.isFinal() ? ", :final? true}\n" : "}\n");
        }
        return out.toString();
    }

    static String json(History history) {
        var out = new StringBuilder();
        for (HistoryEvent e : history.events()) {
            var stated =
                    new HistoryEvent(
                            e.index(),
                            e.timeNanos(),
                            e.process(),
                            e.type(),
                            e.f(),
                            e.key(),
                            e.value(),
                            e.node(),
                            e.statedError(),
                            0,
                            0);
            out.append(out.isEmpty() ? "" : ",\n").append(HistoryWriter.line(stated));
        }
        return "[" + out + "]\n";
    }
}
