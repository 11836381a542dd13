package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.JsonStrings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The lab's side of one client that has been sent init. Any thread may end it. */
final class RunningClient {
    private final ClientLauncher launcher;
    private volatile ClientLine line;

    // Guarded by this.
    private boolean isEnded;
    private boolean isGreeted;

    /** Other clients get no further fields, which a strict parser of theirs might refuse. */
    private volatile boolean takesNews;

    private volatile @Nullable ObjectNode told;

    RunningClient(ClientLauncher launcher, ClientLine line) {
        this.launcher = launcher;
        this.line = line;
    }

    /** Sends a message. If the client has ended, {@link #next} shows that. */
    void send(Message message) {
        ObjectNode news = launcher.news();
        Message whole = message;
        if (takesNews && !news.equals(told)) {
            told = news;
            whole =
                    Message.of(
                            message.from(),
                            message.to(),
                            news.deepCopy().setAll((ObjectNode) message.body()));
        }
        try {
            line.send(whole);
        } catch (IOException e) {
            // The reader notices the end.
        }
    }

    /** Returns the client's next message, or null if it has ended. The first one answers init. */
    @Nullable Message next() throws IOException, Message.NotAMessageException {
        Message message = line.next();
        if (message != null) {
            noteOffer(message.body());
            if (message.body().has("idioms")) {
                launcher.tellIdioms(message.body().get("idioms"));
            }
        }
        return message == null || launcher.secrets().isEmpty() ? message : masked(message);
    }

    private Message masked(Message message) {
        ObjectNode body = (ObjectNode) message.body().deepCopy();
        for (String field : List.of("text", "raw")) {
            if (body.has(field)) {
                body.set(field, JsonStrings.map(body.get(field), launcher.secrets()::mask));
            }
        }
        return body.equals(message.body())
                ? message
                : Message.of(message.from(), message.to(), body);
    }

    private synchronized void noteOffer(JsonNode body) {
        if (isGreeted) {
            return;
        }
        isGreeted = true;
        takesNews = body.path("steps").isArray();
        if (!isEnded
                && body.path("shared").asBoolean(false)
                && line instanceof ClientLine.Own own) {
            line = launcher.share(own);
        }
    }

    /** Returns the body of the client's init_ok. */
    JsonNode awaitOffer() throws IOException {
        return await(ClientPrograms.INIT_MILLIS, () -> {});
    }

    /** Sends a request and returns the body of the answer. Ends a client that is too late. */
    JsonNode exchange(Message request, long millis) throws IOException {
        return await(millis, () -> send(request));
    }

    private JsonNode await(long millis, Runnable first) throws IOException {
        var inTime = new CompletableFuture<Boolean>();
        var _ =
                launcher.timeline()
                        .orElse(inTime, false, millis)
                        .thenAccept(wasInTime -> {
                            if (!wasInTime) {
                                end();
                            }
                        });
        try {
            first.run();
            Message answer = next();
            if (answer == null) {
                throw new IOException(
                        inTime.isDone()
                                ? "the client did not answer within %d s, so the lab ended it"
                                        .formatted(millis / 1000)
                                : "the client " + epitaph());
            }
            return answer.body();
        } catch (Message.NotAMessageException e) {
            throw new IOException("the client " + e.getMessage(), e);
        } finally {
            inTime.complete(true);
        }
    }

    /** Describes an unexpected end of the client. */
    String epitaph() {
        synchronized (this) {
            if (isEnded) {
                return "has ended";
            }
        }
        return line.process().epitaph();
    }

    /** Ends the client, and returns at once. */
    void end() {
        synchronized (this) {
            isEnded = true;
        }
        line.end();
    }

    /** Ends the client, and waits a few seconds at most until its own process is gone. */
    void awaitEnd() {
        end();
        if (line instanceof ClientLine.Own own) {
            own.process().kill();
        }
    }
}
