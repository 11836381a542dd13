package raft.harness.virtual.scheduled;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;

/** Writes requests as HTTP/1.1. */
final class HttpRequests {
    private HttpRequests() {}

    /** The request's body must be at hand, like that of {@code BodyPublishers.ofString}. */
    static ByteBuffer encode(HttpRequest request) {
        URI uri = request.uri();
        StringBuilder head = new StringBuilder(request.method()).append(' ');
        head.append(uri.getRawPath().isEmpty() ? "/" : uri.getRawPath());
        if (uri.getRawQuery() != null) {
            head.append('?').append(uri.getRawQuery());
        }
        head.append(" HTTP/1.1\r\nHost: ").append(uri.getRawAuthority()).append("\r\n");
        request.headers()
                .map()
                .forEach((name, values) ->
                        head.append(name + ": " + String.join(", ", values) + "\r\n"));
        byte[] body = request.bodyPublisher().map(HttpRequests::bytesOf).orElse(new byte[0]);
        if (request.bodyPublisher().isPresent()) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        byte[] text = head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        return ByteBuffer.allocate(text.length + body.length).put(text).put(body).flip();
    }

    private static byte[] bytesOf(HttpRequest.BodyPublisher publisher) {
        HttpResponse.BodySubscriber<byte[]> all = HttpResponse.BodySubscribers.ofByteArray();
        publisher.subscribe(
                new Flow.Subscriber<ByteBuffer>() {
                    @Override
                    public void onSubscribe(Flow.Subscription subscription) {
                        all.onSubscribe(subscription);
                    }

                    @Override
                    public void onNext(ByteBuffer part) {
                        all.onNext(List.of(part));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        all.onError(failure);
                    }

                    @Override
                    public void onComplete() {
                        all.onComplete();
                    }
                });
        return Objects.requireNonNull(all.getBody().toCompletableFuture().resultNow());
    }
}
