package raftlab;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Reads the lab's lines, and gives each to the {@link Session} that it is for. */
final class Sessions {
    private static final PrintStream ANSWERS =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);

    private final Map<String, RaftLab.Handler> handlers;
    private final Map<String, Object> traits;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Session> sessions = new HashMap<>();

    Sessions(Map<String, RaftLab.Handler> handlers, Map<String, Object> traits) {
        this.handlers = handlers;
        this.traits = traits;
    }

    void serve() {
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> receive(Json.object(line)));
        // A library's threads would keep the process alive.
        Runtime.getRuntime().halt(0);
    }

    private void receive(Map<?, ?> message) {
        Map<?, ?> request = message.get("body") instanceof Map<?, ?> body ? body : Map.of();
        String type = String.valueOf(request.get("type"));
        String client = String.valueOf(request.get("client"));
        Session session = sessions.get(client);
        RaftLab.Handler handler = handlers.get(type);
        if (type.equals("init")) {
            sessions.put(client, new Session(request, threads));
            reply(message, request, offer());
        } else if (session != null && type.equals("close")) {
            sessions.remove(client);
            threads.execute(session::close);
        } else if (session == null || handler == null) {
            reply(
                    message,
                    request,
                    Session.error(Session.NOT_SUPPORTED, "the client has no function for " + type));
        } else if (type.equals("decode")) {
            reply(message, request, session.decode(handler, request));
        } else {
            threads.execute(() -> {
                try {
                    reply(message, request, session.answer(handler, request));
                } catch (Error | RuntimeException | InterruptedException mistake) {
                    crash(mistake);
                }
            });
        }
    }

    /** Ends the process as an uncaught exception of its main thread would, which the lab knows. */
    private static void crash(Throwable mistake) {
        System.err.print("Exception in thread \"main\" ");
        mistake.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private Map<?, ?> offer() {
        Map<String, Object> offer = new HashMap<>(traits);
        offer.put("type", "init_ok");
        offer.put("kit", true);
        offer.put("shared", true);
        offer.put(
                "operations",
                known("read", "write", "cas", "delete", "read_local", "txn", "status"));
        offer.put(
                "admin",
                known("members", "add_member", "remove_member", "transfer_leader", "maintain"));
        offer.put("steps", known("after_first_start", "after_each_start", "is_ready_to_serve"));
        return offer;
    }

    private List<String> known(String... types) {
        return Stream.of(types).filter(handlers::containsKey).toList();
    }

    private static void reply(Map<?, ?> message, Map<?, ?> request, Map<?, ?> answer) {
        Map<Object, @Nullable Object> body = new HashMap<>(answer);
        body.put("in_reply_to", request.get("msg_id"));
        body.put("client", request.get("client"));
        ANSWERS.println(
                Json.text(
                        Map.of(
                                "src", String.valueOf(message.get("dest")),
                                "dest", String.valueOf(message.get("src")),
                                "body", body)));
    }
}
