package raft.harness.docker.engine;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Version;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/**
 * A connection to a Docker engine.
 *
 * <p>An engine refuses API versions outside its own range: Docker 29 refuses API versions below
 * 1.44, and Docker 20.10 those above 1.41. The client library does not negotiate an API version. So
 * this class first asks the engine for its range, with an unversioned request to {@code /version}.
 * Then it uses the API version in that range that is nearest to {@link ApiVersion#PREFERRED}.
 *
 * <p>This class connects to the engine that DOCKER_HOST or the current Docker context names,
 * otherwise to the local socket. It is thread-safe.
 */
public final class Engine implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Longest wait for an answer. Streams use their own client, which has no such limit. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    private static final int CONNECTIONS_MAX = 200;

    private final DockerClient commands;
    private final DockerClient streams;
    private final URI host;
    private final String version;
    private final ApiVersion apiVersion;

    private Engine(
            DockerClient commands,
            DockerClient streams,
            URI host,
            String version,
            ApiVersion apiVersion) {
        this.commands = commands;
        this.streams = streams;
        this.host = host;
        this.version = version;
        this.apiVersion = apiVersion;
    }

    /**
     * Finds the engine and agrees on an API version.
     *
     * @throws EngineException if no engine answers, this user may not access it, or it is too old
     */
    public static Engine connect() throws EngineException {
        return connect(System.getenv("DOCKER_HOST"));
    }

    static Engine connect(@Nullable String dockerHost) throws EngineException {
        DockerClientConfig unversioned = config(dockerHost, null);
        Version answer = askVersion(unversioned);
        ApiVersion agreed =
                agree(answer.getVersion(), answer.getApiVersion(), answer.getMinAPIVersion());
        DockerClientConfig versioned = config(dockerHost, agreed.toString());
        return new Engine(
                client(versioned, ANSWER_TIMEOUT),
                client(versioned, null),
                versioned.getDockerHost(),
                answer.getVersion(),
                agreed);
    }

    private static Version askVersion(DockerClientConfig config) throws EngineException {
        try (DockerClient client = client(config, Duration.ofSeconds(10))) {
            return client.versionCmd().exec();
        } catch (RuntimeException | IOException e) {
            throw new EngineException(whyNoAnswer(config.getDockerHost(), e), e);
        }
    }

    /**
     * Returns the API version to use with an engine.
     *
     * @param engineVersion only for the error message
     * @param newest the newest version that the engine supports
     * @param oldest the oldest version that it supports; if null, the newest one is used
     */
    static ApiVersion agree(
            @Nullable String engineVersion, @Nullable String newest, @Nullable String oldest)
            throws EngineException {
        ApiVersion max;
        ApiVersion min;
        try {
            max = ApiVersion.parse(String.valueOf(newest));
            min = oldest == null || oldest.isBlank() ? max : ApiVersion.parse(oldest);
        } catch (IllegalArgumentException e) {
            throw new EngineException(
                    "the server is not a Docker engine: its API versions are "
                            + oldest
                            + " to "
                            + newest,
                    e);
        }
        if (max.compareTo(ApiVersion.OLDEST_USABLE) < 0) {
            throw new EngineException(
                    "the Docker engine "
                            + engineVersion
                            + " is too old (API "
                            + max
                            + ", but the lab needs "
                            + ApiVersion.OLDEST_USABLE
                            + "): install engine 20.10 or later");
        }
        return ApiVersion.PREFERRED.clampedTo(min, max);
    }

    private static String whyNoAnswer(URI host, Exception failure) {
        if ("unix".equals(host.getScheme())) {
            Path socket = Path.of(host.getPath());
            if (Files.exists(socket) && !Files.isWritable(socket)) {
                return "no permission on "
                        + socket
                        + ": run as root, or add yourself to the group docker and log in again";
            }
            return "no Docker engine answers at " + socket + ": run docker/engine up";
        }
        String reason = isTimeout(failure) ? "no answer in time" : rootMessage(failure);
        return "no Docker engine answers at "
                + host
                + " ("
                + reason
                + "): start that engine, or check DOCKER_HOST and 'docker context show'";
    }

    private static boolean isTimeout(Throwable failure) {
        for (Throwable t = failure; t != null; t = t.getCause()) {
            if (t instanceof TimeoutException || t instanceof java.net.SocketTimeoutException) {
                return true;
            }
        }
        return false;
    }

    /** Returns the message of a failure's innermost cause, in one line. */
    public static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = root.getMessage();
        return (message == null ? root.getClass().getSimpleName() : message)
                .strip()
                .replaceAll("\\s+", " ");
    }

    private static DockerClientConfig config(
            @Nullable String dockerHost, @Nullable String version) {
        DefaultDockerClientConfig.Builder builder =
                DefaultDockerClientConfig.createDefaultConfigBuilder();
        if (dockerHost != null && !dockerHost.isBlank()) {
            builder.withDockerHost(dockerHost);
        }
        if (version != null) {
            builder.withApiVersion(version);
        }
        return builder.build();
    }

    private static DockerClient client(DockerClientConfig config, @Nullable Duration timeout) {
        ZerodepDockerHttpClient.Builder http =
                new ZerodepDockerHttpClient.Builder()
                        .dockerHost(config.getDockerHost())
                        .sslConfig(config.getSSLConfig())
                        .maxConnections(CONNECTIONS_MAX)
                        .connectionTimeout(CONNECT_TIMEOUT);
        if (timeout != null) {
            http.responseTimeout(timeout);
        }
        return DockerClientImpl.getInstance(config, http.build());
    }

    /** Client for requests that end within a limited time. */
    public DockerClient commands() {
        return commands;
    }

    /** Client for log streams, shells and builds, which may stay silent indefinitely. */
    DockerClient streams() {
        return streams;
    }

    /** Version of the engine, for example "20.10.24". */
    public String version() {
        return version;
    }

    /** Version of the API in use, for example "1.41". */
    public String apiVersion() {
        return apiVersion.toString();
    }

    @Override
    public String toString() {
        return version + " at " + host;
    }

    public URI host() {
        return host;
    }

    @Override
    public void close() {
        for (DockerClient client : new DockerClient[] {streams, commands}) {
            try {
                client.close();
            } catch (IOException e) {
                // Nothing is lost if a connection cannot be closed.
            }
        }
    }
}
