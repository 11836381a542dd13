package raft.harness.real.docker.engine;

import com.github.dockerjava.api.model.AuthConfig;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileTools;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds what {@code docker login} has saved, in a credential helper or in {@code config.json}. */
final class Logins {
    /** A helper may first ask the user to unlock a keychain. */
    private static final long HELPER_SECONDS = 60;

    private Logins() {}

    /**
     * The result of a search.
     *
     * @param login null if the user is not logged in
     * @param problem why the credential helper could not be asked, or ""
     */
    record Found(@Nullable AuthConfig login, String problem) {}

    /** Finds the login for an image's registry. */
    static Found of(DockerSettings settings, ImageName image) {
        JsonNode config = settings.config();
        String server = image.isOnHub() ? AuthConfig.DEFAULT_SERVER_ADDRESS : image.registry();
        String helper =
                entry(config.path("credHelpers"), server)
                        .asString(config.path("credsStore").asString(""));
        String problem = "";
        if (!helper.isEmpty()) {
            try {
                JsonNode saved = ask(settings, "docker-credential-" + helper, server);
                String user = saved.path("Username").asString("");
                String secret = saved.path("Secret").asString("");
                if (!secret.isEmpty()) {
                    AuthConfig login = new AuthConfig().withRegistryAddress(server);
                    return new Found(
                            user.equals("<token>")
                                    ? login.withIdentityToken(secret)
                                    : login.withUsername(user).withPassword(secret),
                            "");
                }
            } catch (IOException e) {
                problem = String.valueOf(e.getMessage());
            }
        }
        return new Found(inFile(entry(config.path("auths"), server), server), problem);
    }

    /** Returns a server's entry. Its key may be a URL or only the host. */
    private static JsonNode entry(JsonNode servers, String server) {
        return servers.properties().stream()
                .filter(entry -> host(entry.getKey()).equals(host(server)))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(servers.path(server));
    }

    private static String host(String server) {
        return server.replaceFirst("^https?://", "")
                .replaceFirst("/.*", "")
                .replaceFirst("^index\\.(?=docker\\.io$)", "");
    }

    private static @Nullable AuthConfig inFile(JsonNode saved, String server) {
        AuthConfig login = new AuthConfig().withRegistryAddress(server);
        String token = saved.path("identitytoken").asString("");
        if (!token.isEmpty()) {
            return login.withIdentityToken(token);
        }
        String[] pair = {saved.path("username").asString(""), saved.path("password").asString("")};
        try {
            byte[] both = Base64.getMimeDecoder().decode(saved.path("auth").asString(""));
            if (both.length > 0) {
                pair = new String(both, StandardCharsets.UTF_8).split(":", 2);
            }
        } catch (IllegalArgumentException e) {
            return null;
        }
        return pair.length < 2 || pair[0].isEmpty()
                ? null
                : login.withUsername(pair[0]).withPassword(pair[1]);
    }

    /** Asks a credential helper. The answer is empty if the helper has no login for the server. */
    private static JsonNode ask(DockerSettings settings, String helper, String server)
            throws IOException {
        Path program =
                FileTools.program(helper, settings.variable("PATH"))
                        .orElseThrow(() ->
                                new IOException(
                                        "the credential helper " + helper + " is not in the PATH"));
        Process process =
                new ProcessBuilder(program.toString(), "get")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        CompletableFuture.delayedExecutor(HELPER_SECONDS, TimeUnit.SECONDS)
                .execute(process::destroyForcibly);
        try (OutputStream input = process.getOutputStream()) {
            input.write(server.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // The helper has ended without reading. Its output says why.
        }
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            if (said.contains("credentials not found")) {
                return JsonMapper.shared().createObjectNode();
            }
            throw new IOException(
                    ("the credential helper " + helper + " failed: " + said.strip())
                            .replaceAll("\\s+", " "));
        }
        try {
            return JsonMapper.shared().readTree(said);
        } catch (JacksonException e) {
            // Do not quote the answer, because it may contain a secret.
            throw new IOException("the credential helper " + helper + " did not answer in JSON");
        }
    }
}
