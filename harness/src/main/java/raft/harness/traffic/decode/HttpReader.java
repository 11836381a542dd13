package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Connection.Side;
import raft.harness.traffic.decode.Decoded.Part;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits one direction of HTTP/1 into requests or answers. */
final class HttpReader extends Reader {
    private static final Pattern REQUEST = Pattern.compile("([A-Z]{3,10}) (\\S+) HTTP/1\\.[01]");
    private static final Pattern STATUS =
            Pattern.compile("HTTP/1\\.[01] (\\d{3})( .*)?", Pattern.DOTALL);

    private final Side side;
    private final Link link;
    private final Payloads payloads;
    private final Map<String, String> headers = new HashMap<>();
    private boolean isHttp;
    private long exchange;

    /** The first line of the current message; null between messages. */
    private @Nullable Matcher start;

    private long startPosition;
    private @Nullable HttpBody body;

    /** The body of the previous message, whose end may still be to come. */
    private @Nullable HttpBody finished;

    private String label = "";

    /** Not null while the current body belongs to the transport of etcd. */
    private @Nullable EtcdBody etcd;

    /** The reader of the protocol that has replaced HTTP. */
    private @Nullable Reader successor;

    HttpReader(Input in, Side side, Link link, Payloads payloads) {
        super(in);
        this.side = side;
        this.link = link;
        this.payloads = payloads;
    }

    @Override
    @Nullable Decoded next() {
        while (successor == null) {
            if (finished != null && !finished.skipRest(in)) {
                return null;
            }
            finished = null;
            if (start == null && !link.upgrade.isEmpty()) {
                successor = upgraded();
                continue;
            }
            if (start == null && (start = firstLine()) == null) {
                return null;
            }
            if (body == null) {
                if (!readHeaders()) {
                    return null;
                }
                body = side == Side.CALLER ? startRequest(start) : startAnswer(start);
            }
            if (etcd != null && body != null) {
                Decoded part = etcd.next(in);
                if (part != null || !body.hasEnded()) {
                    return part;
                }
                etcd = null;
                body = null;
                exchange++;
            }
            byte[] bytes = body == null ? null : body.read(in);
            if (body != null && bytes == null) {
                return null;
            }
            Decoded message = bytes == null ? null : message(start, bytes);
            start = null;
            finished = body;
            body = null;
            headers.clear();
            if (message != null) {
                return message;
            }
        }
        return successor.next();
    }

    private Reader upgraded() {
        if (link.upgrade.equals("websocket")) {
            return new WebSocketReader(in, payloads);
        }
        throw new Unreadable("it switches from HTTP to '" + link.upgrade + "'");
    }

    private @Nullable Matcher firstLine() {
        while (isHttp && (in.at(0) == '\r' || in.at(0) == '\n')) {
            in.skip(1);
        }
        Unreadable.unless(
                side == Side.CALLER ? mayBeRequest() : in.mayHave(0, "HTTP/1."), "it is not HTTP");
        startPosition = in.position();
        String line = in.takeLine();
        if (line == null) {
            return null;
        }
        Matcher matcher = (side == Side.CALLER ? REQUEST : STATUS).matcher(line);
        Unreadable.unless(matcher.matches(), "it is not HTTP");
        isHttp = true;
        return matcher;
    }

    private boolean mayBeRequest() {
        int at = 0;
        while (at < 10 && in.at(at) >= 'A' && in.at(at) <= 'Z') {
            at++;
        }
        return in.mayHave(at, " /") || in.mayHave(at, " http") || in.mayHave(at, " * ");
    }

    private boolean readHeaders() {
        for (String line = in.takeLine(); line != null; line = in.takeLine()) {
            if (line.isEmpty()) {
                return true;
            }
            Unreadable.unless(
                    in.position() - startPosition <= Limits.HEADER_BYTES,
                    "HTTP headers are longer than 64 KB");
            String[] pair = line.toLowerCase(Locale.ROOT).split(":", 2);
            Unreadable.unless(pair.length == 2, "an HTTP header has no colon");
            String earlier = headers.put(pair[0], pair[1].strip());
            boolean isConflict =
                    pair[0].equals("content-length")
                            && earlier != null
                            && !earlier.equals(pair[1].strip());
            Unreadable.unless(!isConflict, "an HTTP message has two lengths");
        }
        return false;
    }

    /** Returns the body to read, or null if the request only sets up another protocol. */
    private @Nullable HttpBody startRequest(Matcher line) {
        if (line.group(1).equals("CONNECT")) {
            // Go's net/rpc starts in this way when it shares its port with HTTP.
            link.hasAskedForTunnel = true;
            successor = new GobReader(in);
            return null;
        }
        label = line.group(2).replaceFirst("^https?://[^/?]*", "").split("\\?", 2)[0];
        boolean isOfEtcd = EtcdBody.isAskedBy(label, headers);
        // The answer may come before the end of the request.
        link.opened(exchange, new Link.Call(label, line.group(1).equals("HEAD"), isOfEtcd));
        if (header("upgrade").equals("websocket")) {
            exchange++;
            return null;
        }
        HttpBody request = HttpBody.of(headers, false);
        etcd = isOfEtcd ? EtcdBody.ofRequest(label, headers, request, payloads.protos) : null;
        return request;
    }

    /** Returns the body to read, or null if this is not the final answer to a request. */
    private @Nullable HttpBody startAnswer(Matcher line) {
        int status = Integer.parseInt(line.group(1));
        if (status == 101) {
            link.upgrade = headers.getOrDefault("upgrade", "");
        }
        if (status == 200 && link.hasAskedForTunnel) {
            successor = new GobReader(in);
            return null;
        }
        if (status < 200) {
            return null;
        }
        Link.Call call = link.answered(exchange);
        label = call == null ? "" : call.label();
        boolean isEmpty = status == 204 || status == 304 || (call != null && call.isHead());
        HttpBody answer = isEmpty ? HttpBody.of(Map.of(), false) : HttpBody.of(headers, true);
        etcd =
                call != null && call.isOfEtcd()
                        ? EtcdBody.ofAnswer(label, status, answer, payloads.protos)
                        : null;
        return answer;
    }

    private Decoded message(Matcher line, byte[] bytes) {
        HttpContent content =
                new HttpContent(
                        bytes, header("content-type"), header("content-encoding"), label, payloads);
        Decoded message;
        if (side == Side.CALLER) {
            message = content.request(line.group(2));
            if (!message.label().isEmpty()) {
                label = message.label();
                link.opened(exchange, label);
            }
        } else {
            message = content.answer(Integer.parseInt(line.group(1)));
        }
        return message.inCall(label, side == Side.CALLER ? Part.REQUEST : Part.ANSWER, exchange++)
                .over("HTTP");
    }

    private String header(String name) {
        return headers.getOrDefault(name, "");
    }

    @Override
    boolean isCertain() {
        return isHttp;
    }

    @Override
    boolean isBetweenMessages() {
        return successor != null ? successor.isBetweenMessages() : start == null && in.size() == 0;
    }

    @Override
    long heldBytes() {
        return successor != null
                ? successor.heldBytes()
                : etcd != null ? etcd.heldBytes() : body == null ? 0 : body.heldBytes();
    }
}
