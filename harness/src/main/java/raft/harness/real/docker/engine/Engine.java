package raft.harness.real.docker.engine;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Statistics;
import com.github.dockerjava.api.model.Version;
import com.github.dockerjava.api.model.VersionComponent;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.OperatingSystem;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * A connection to a Docker engine.
 *
 * <p>An engine refuses API versions outside its own range: Docker 29 refuses API versions below
 * 1.44, and Docker 20.10 those above 1.41. The client library does not negotiate an API version. So
 * this class first asks the engine for its range, with an unversioned request to {@code /version}.
 * Then it uses the API version in that range that is nearest to {@link ApiVersion#PREFERRED}.
 *
 * <p>{@link DockerSettings} says where the engine is. This class is thread-safe.
 */
public final class Engine implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Longest wait for an answer. Streams use their own client, which has no such limit. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    private static final long STATISTICS_SECONDS = 10;
    private static final int CONNECTIONS_MAX = 200;

    private final DockerClient commands;
    private final DockerClient streams;
    private final DockerSettings settings;
    private final URI host;
    private final Version version;
    private final ApiVersion apiVersion;

    private Engine(DockerSettings settings, URI host, Version version, ApiVersion apiVersion) {
        this.commands = client(host, apiVersion, ANSWER_TIMEOUT);
        this.streams = client(host, apiVersion, null);
        this.settings = settings;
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
        return connect(DockerSettings.ofUser());
    }

    public static Engine connect(DockerSettings settings) throws EngineException {
        EngineAddress address = settings.address();
        Version answer = askVersion(address);
        ApiVersion agreed =
                agree(answer.getVersion(), answer.getApiVersion(), answer.getMinAPIVersion());
        return new Engine(settings, address.uri(), answer, agreed);
    }

    private static Version askVersion(EngineAddress address) throws EngineException {
        try (DockerClient client = client(address.uri(), null, Duration.ofSeconds(10))) {
            return client.versionCmd().exec();
        } catch (RuntimeException | IOException e) {
            throw address.silence(e, OperatingSystem.current());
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
                    "the server is not a Docker daemon: its API versions are "
                            + oldest
                            + " to "
                            + newest,
                    e);
        }
        if (max.compareTo(ApiVersion.OLDEST_USABLE) < 0) {
            throw new EngineException(
                    "the Docker daemon "
                            + engineVersion
                            + " is too old (API "
                            + max
                            + ", but the lab needs "
                            + ApiVersion.OLDEST_USABLE
                            + ")",
                    "install Docker 20.10 or later",
                    null);
        }
        return ApiVersion.PREFERRED.clampedTo(min, max);
    }

    /** Returns the message of a failure's innermost cause, in one line. */
    public static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = root.getMessage();
        if (root instanceof DockerException && message != null) {
            message = engineWords(message);
        }
        return (message == null ? root.getClass().getSimpleName() : message)
                .strip()
                .replaceAll("\\s+", " ");
    }

    /** The library reports an engine's error as {@code Status 500: {"message": "…"}}. */
    private static String engineWords(String error) {
        try {
            return JsonMapper.shared()
                    .readTree(error.substring(Math.max(0, error.indexOf('{'))))
                    .path("message")
                    .asString(error);
        } catch (JacksonException e) {
            return error;
        }
    }

    private static DockerClient client(
            URI host, @Nullable ApiVersion version, @Nullable Duration timeout) {
        // This builder reads no file of the user, which the library would fail on if it is empty.
        DefaultDockerClientConfig.Builder settings =
                new DefaultDockerClientConfig.Builder().withDockerHost(host.toString());
        if (version != null) {
            settings.withApiVersion(version.toString());
        }
        DockerClientConfig config = settings.build();
        ApacheDockerHttpClient.Builder http =
                new ApacheDockerHttpClient.Builder()
                        .dockerHost(config.getDockerHost())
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

    /** Client for log streams, shells, builds and stops, which may stay silent indefinitely. */
    public DockerClient streams() {
        return streams;
    }

    /** Version of the engine, for example "20.10.24". */
    public String version() {
        return version.getVersion();
    }

    /** Whether the engine is Podman, which offers Docker's API. */
    public boolean isPodman() {
        List<VersionComponent> parts = version.getComponents();
        return parts != null
                && parts.stream().anyMatch(part -> "Podman Engine".equals(part.getName()));
    }

    /** The processor of the engine's machine, for example "amd64" or "arm64". */
    public String architecture() {
        return String.valueOf(version.getArch());
    }

    /** Whether containers run programs that are built for this machine. */
    public boolean runsProgramsOfThisMachine() {
        String own = System.getProperty("os.arch", "").replace("aarch64", "arm64");
        return OperatingSystem.current().isLinux() && own.equals(architecture());
    }

    /**
     * Whether the engine runs on this machine's kernel, and not in a virtual machine or far away.
     */
    public boolean sharesKernel() {
        return host.getScheme().equals("unix")
                && System.getProperty("os.version", "").equals(version.getKernelVersion());
    }

    /** Returns what a running container uses now. */
    public Statistics statistics(String container) throws IOException {
        // Take the first sample of the stream. Asked for a single one, the engine waits for two.
        CompletableFuture<Statistics> first = new CompletableFuture<>();
        ResultCallback<Statistics> samples =
                new ResultCallback.Adapter<>() {
                    @Override
                    public void onNext(Statistics sample) {
                        first.complete(sample);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        first.completeExceptionally(failure);
                    }
                };
        try (samples) {
            commands.statsCmd(container).exec(samples);
            return first.orTimeout(STATISTICS_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new EngineException("the Docker daemon sent no statistics: " + rootMessage(e), e);
        }
    }

    /** Returns the sentence for a run whose shell in a container has ended by itself. */
    public String lossOfContainers() {
        return answers()
                ? "the lab lost its connection to a container, so the run says nothing about the"
                        + " nodes; make sure that nothing restarts the Docker daemon or removes its"
                        + " containers, and run this again"
                : String.valueOf(lost(null).getMessage());
    }

    /** Work with an engine. */
    public interface Task<T> {
        T run(Engine engine) throws IOException;
    }

    /** Connects for one task. Its failure is one sentence for the user. */
    public static <T> T with(Task<T> task) throws EngineException {
        try (Engine engine = connect()) {
            try {
                return task.run(engine);
            } catch (IOException | RuntimeException e) {
                throw engine.explain(e);
            }
        }
    }

    /**
     * Returns a failure as one sentence. Any step can fail because the engine has ended, so this
     * asks it.
     */
    public EngineException explain(Exception failure) {
        if (!Thread.currentThread().isInterrupted() && !answers()) {
            return lost(failure);
        }
        return switch (failure) {
            case EngineException known -> known;
            case IOException _ ->
                    new EngineException(String.valueOf(failure.getMessage()), failure);
            default ->
                    new EngineException(
                            "the Docker daemon failed: " + rootMessage(failure), failure);
        };
    }

    boolean answers() {
        try {
            var _ = askVersion(settings.address());
            return true;
        } catch (EngineException e) {
            return false;
        }
    }

    private EngineException lost(@Nullable Exception cause) {
        return new EngineException(
                "the connection to the Docker daemon at " + host + " was lost",
                "start the daemon, and run this again",
                cause);
    }

    DockerSettings settings() {
        return settings;
    }

    /** Version of the API in use, for example "1.41". */
    public String apiVersion() {
        return apiVersion.toString();
    }

    @Override
    public String toString() {
        return version() + " at " + host;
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
