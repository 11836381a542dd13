package raft.harness.virtual.scheduled;

import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.DefaultContentLengthStrategy;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

import javax.net.ssl.SSLSession;

/**
 * A whole response of HTTP/1.1.
 *
 * @param keepsAlive whether its connection can carry another request
 */
record HttpAnswer(int statusCode, HttpHeaders headers, ByteBuffer body, boolean keepsAlive)
        implements HttpResponse.ResponseInfo {
    private static final int BUFFER_BYTES = 1024;

    /** Stops the parser, which would otherwise wait for more bytes. */
    private static final class IncompleteException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Returns the response in these bytes, or null if more must come.
     *
     * @param isAtEnd whether the connection has ended after them
     */
    static @Nullable HttpAnswer parse(byte[] bytes, boolean isAtEnd) throws IOException {
        InputStream input =
                new FilterInputStream(new ByteArrayInputStream(bytes)) {
                    @Override
                    public int read(byte[] into, int offset, int length) throws IOException {
                        if (!isAtEnd && available() == 0) {
                            throw new IncompleteException();
                        }
                        return super.read(into, offset, length);
                    }
                };
        try {
            return read(new SessionInputBufferImpl(BUFFER_BYTES), input);
        } catch (IncompleteException e) {
            return null;
        } catch (HttpException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static HttpAnswer read(SessionInputBuffer buffer, InputStream input)
            throws IOException, HttpException {
        ClassicHttpResponse head;
        do {
            head = new DefaultHttpResponseParser().parse(buffer, input);
            if (head == null) {
                throw new IOException("the node closed the connection");
            }
        } while (head.getCode() < HttpStatus.SC_OK);
        long length =
                MessageSupport.canResponseHaveBody(null, head)
                        ? DefaultContentLengthStrategy.INSTANCE.determineLength(head)
                        : 0;
        InputStream content =
                length == ContentLengthStrategy.CHUNKED
                        ? new ChunkedInputStream(buffer, input)
                        : length == ContentLengthStrategy.UNDEFINED
                                ? new IdentityInputStream(buffer, input)
                                : new ContentLengthInputStream(buffer, input, length);
        ByteBuffer body = ByteBuffer.wrap(content.readAllBytes());
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Header header : head.getHeaders()) {
            headers.computeIfAbsent(header.getName(), _ -> new ArrayList<>())
                    .add(header.getValue());
        }
        return new HttpAnswer(
                head.getCode(),
                HttpHeaders.of(headers, (_, _) -> true),
                body,
                buffer.length() + input.available() == 0
                        && DefaultConnectionReuseStrategy.INSTANCE.keepAlive(
                                null, head, HttpCoreContext.create()));
    }

    @Override
    public HttpClient.Version version() {
        return HttpClient.Version.HTTP_1_1;
    }

    /** The handler must take the whole body at once, like {@code BodyHandlers.ofString}. */
    <T> CompletionStage<HttpResponse<T>> toResponse(
            HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        HttpResponse.BodySubscriber<T> subscriber = handler.apply(this);
        subscriber.onSubscribe(
                new Flow.Subscription() {
                    @Override
                    public void request(long count) {}

                    @Override
                    public void cancel() {}
                });
        if (body.hasRemaining()) {
            subscriber.onNext(List.of(body));
        }
        subscriber.onComplete();
        return subscriber
                .getBody()
                .thenApply(value -> new Response<>(request, statusCode, headers, value, version()));
    }

    private record Response<T>(
            HttpRequest request,
            int statusCode,
            HttpHeaders headers,
            T body,
            HttpClient.Version version)
            implements HttpResponse<T> {
        @Override
        public URI uri() {
            return request.uri();
        }

        @Override
        public Optional<HttpResponse<T>> previousResponse() {
            return Optional.empty();
        }

        @Override
        public Optional<SSLSession> sslSession() {
            return Optional.empty();
        }
    }
}
