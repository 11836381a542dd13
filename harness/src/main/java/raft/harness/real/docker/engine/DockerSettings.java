package raft.harness.real.docker.engine;

import raft.harness.support.files.UserText;
import raft.harness.support.os.UserHome;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The user's settings for the docker command: its environment variables, its {@code config.json}
 * and its contexts. The lab follows them, so that both talk to the same engine.
 */
public record DockerSettings(Map<String, String> environment) {
    private static final String USUAL_SOCKET = "unix:///var/run/docker.sock";

    /** The docker command ignores the case of these names. */
    private static final Pattern PROXY = Pattern.compile("(?i)(http|https|ftp|all|no)Proxy");

    /** Returns the settings of this process. */
    public static DockerSettings ofUser() {
        return new DockerSettings(System.getenv());
    }

    /**
     * Returns the address of the engine: DOCKER_HOST, or that of the current context, or the usual
     * socket.
     *
     * @throws EngineException if the settings name no engine that the lab can use
     */
    public EngineAddress address() throws EngineException {
        String host = variable("DOCKER_HOST");
        if (!host.isEmpty()) {
            boolean tls = !variable("DOCKER_TLS_VERIFY").matches("|0|false");
            return usable(host, "", tls);
        }
        String context = variable("DOCKER_CONTEXT");
        if (context.isEmpty()) {
            context = config().path("currentContext").asString("");
        }
        if (context.isEmpty() || context.equals("default")) {
            return usable(USUAL_SOCKET, "", false);
        }
        Path contexts = folder().resolve("contexts");
        String id = Hashes.sha256(context);
        String ofContext =
                json(contexts.resolve("meta").resolve(id).resolve("meta.json"))
                        .at("/Endpoints/docker/Host")
                        .asString("");
        if (ofContext.isEmpty()) {
            throw new EngineException(
                    "the Docker context '" + context + "' does not exist",
                    "choose another with 'docker context use', or with DOCKER_CONTEXT",
                    null);
        }
        return usable(ofContext, context, Files.exists(contexts.resolve("tls").resolve(id)));
    }

    private static EngineAddress usable(String host, String context, boolean tls)
            throws EngineException {
        String source = context.isEmpty() ? "DOCKER_HOST" : "the Docker context '" + context + "'";
        URI uri;
        try {
            uri =
                    host.startsWith("unix://")
                            ? new URI(
                                    "unix", "", absolute(host.substring("unix://".length())), null)
                            : new URI(host.contains("://") ? host : "tcp://" + host);
        } catch (URISyntaxException e) {
            throw noAddress(source, host);
        }
        boolean tcp = "tcp".equals(uri.getScheme()) && uri.getHost() != null;
        if ("ssh".equals(uri.getScheme()) || (tcp && tls)) {
            throw new EngineException(
                    source
                            + " names "
                            + host
                            + ", but the lab cannot use a Docker daemon through "
                            + (tcp ? "TLS" : "SSH"),
                    "run the lab on the daemon's machine, or "
                            + (context.isEmpty()
                                    ? "unset DOCKER_HOST"
                                    : "run 'docker context use default'")
                            + " to use a daemon on this one",
                    null);
        }
        if (!tcp && !"unix".equals(uri.getScheme())) {
            throw noAddress(source, host);
        }
        return new EngineAddress(
                tcp && uri.getPort() < 0 ? URI.create("tcp://" + uri.getHost() + ":2375") : uri,
                context);
    }

    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().toString();
    }

    private static EngineException noAddress(String source, String host) {
        return new EngineException(
                source + " names " + host + ", which is not the address of a Docker daemon",
                "write unix:///PATH or tcp://HOST:PORT",
                null);
    }

    /**
     * Returns the variables that {@code docker build} takes from "proxies" in {@code config.json}.
     * The engine keeps them out of the image.
     */
    Map<String, String> proxies(URI engine) {
        JsonNode all = config().path("proxies");
        JsonNode settings =
                all.has(engine.toString()) ? all.path(engine.toString()) : all.path("default");
        Map<String, String> variables = new TreeMap<>();
        settings.forEachEntry((name, value) -> {
            Matcher proxy = PROXY.matcher(name);
            if (proxy.matches() && !value.asString("").isEmpty()) {
                String variable = proxy.group(1) + "_proxy";
                variables.put(variable.toLowerCase(Locale.ROOT), value.asString());
                variables.put(variable.toUpperCase(Locale.ROOT), value.asString());
            }
        });
        return variables;
    }

    /** Returns {@code config.json}. Like the docker command, the lab works without a valid one. */
    JsonNode config() {
        return json(configFile());
    }

    Path configFile() {
        return folder().resolve("config.json");
    }

    private Path folder() {
        String told = variable("DOCKER_CONFIG");
        return told.isEmpty() ? UserHome.folder(environment).resolve(".docker") : Path.of(told);
    }

    String variable(String name) {
        return environment.getOrDefault(name, "").strip();
    }

    private static JsonNode json(Path file) {
        try {
            return JsonMapper.shared().readTree(UserText.read(file));
        } catch (IOException | JacksonException e) {
            return MissingNode.getInstance();
        }
    }
}
