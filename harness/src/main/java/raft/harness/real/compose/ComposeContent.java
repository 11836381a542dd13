package raft.harness.real.compose;

import raft.harness.support.files.SecretFreeText;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Describes a service for a checksum. The text has no secrets and no name of the project, and evens
 * out how versions of Compose print the usual settings.
 */
final class ComposeContent {
    private static final Pattern DEFAULT = Pattern.compile("\\$\\{(\\w+):?-([^}]*)}");

    /** A variable may stand for a number. */
    private static final String NO_SECRET = "1";

    private ComposeContent() {}

    /**
     * Returns variables with which Compose resolves a file without its secrets and the name of its
     * folder; none if it already has. Only Compose knows all places that a variable fills.
     *
     * @param files the Compose file and its base
     */
    static Map<String, String> neutralVariables(List<Path> files, ObjectNode resolved)
            throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (Path file : files) {
            DEFAULT.matcher(text(file))
                    .results()
                    .forEach(match -> variables.put(match.group(1), match.group(2)));
        }
        variables.putAll(SecretFreeText.variables(text(files.getFirst().resolveSibling(".env"))));
        variables.putAll(System.getenv());
        // A variable such as SSH_AUTH_SOCK names a file, which Compose may need.
        variables
                .entrySet()
                .removeIf(one ->
                        !SecretVariables.isSecret(one.getKey(), one.getValue())
                                || (one.getValue().contains("/")
                                        && isFile(files.getFirst(), one.getValue())));
        variables.replaceAll((_, _) -> NO_SECRET);
        if (resolved.has("name")) {
            variables.put("COMPOSE_PROJECT_NAME", "project");
        }
        return variables;
    }

    private static boolean isFile(Path compose, String value) {
        return new File(value).exists()
                || new File(compose.toFile().getParentFile(), value).exists();
    }

    private static String text(Path file) throws IOException {
        return Files.isRegularFile(file) && Files.isReadable(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                : "";
    }

    /** Returns each setting of a service by its path. */
    static SortedMap<String, String> of(ObjectNode original) {
        ObjectNode service = original.deepCopy();
        SortedMap<String, String> settings = new TreeMap<>();
        if (service.path("build").isString()) {
            String context = service.path("build").asString();
            service.putObject("build").put("context", context);
        }
        if (service.get("build") instanceof ObjectNode build) {
            build.put("dockerfile", build.path("dockerfile").asString("Dockerfile"));
            addVariables("build.args", build, "args", settings);
        }
        for (String mapping : List.of("environment", "labels", "sysctls")) {
            addVariables(mapping, service, mapping, settings);
        }
        for (String command : List.of("command", "entrypoint")) {
            if (service.has(command) && !service.path(command).isNull()) {
                settings.put(command, line(words(service.remove(command))));
            }
        }
        if (service.get("healthcheck") instanceof ObjectNode check
                && check.path("test").isString()) {
            String test = check.path("test").asString();
            check.putArray("test").add("CMD-SHELL").add(test);
        }
        for (JsonNode secret : service.path("secrets")) {
            String source = secret.path("source").asString(secret.asString(""));
            Path target = Path.of("/run/secrets").resolve(secret.path("target").asString(source));
            settings.put("secrets." + target, "");
        }
        for (JsonNode written : service.path("volumes")) {
            ObjectNode mount = Mounts.longForm(written);
            if (!mount.path("read_only").asBoolean(false)) {
                mount.remove("read_only");
            }
            add("volumes." + mount.path("target").asString(""), mount.without("bind"), settings);
        }
        settings.put("depends_on", ServiceSettings.dependencies(service).toString());
        add("", service.remove(List.of("secrets", "volumes", "depends_on")), settings);
        return settings;
    }

    private static void addVariables(
            String path, ObjectNode owner, String field, Map<String, String> settings) {
        ComposeFile.entries(owner.path(field))
                .forEach((name, value) ->
                        settings.put(path + "." + name, SecretFreeText.ofVariable(name, value)));
        owner.remove(field);
    }

    private static void add(String path, JsonNode node, Map<String, String> settings) {
        if (node.isObject()) {
            node.forEachEntry((name, value) -> add(path + "." + name, value, settings));
        } else if (node.isArray() && node.valueStream().allMatch(JsonNode::isValueNode)) {
            settings.put(path, line(words(node)));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                add(path + "." + i, node.get(i), settings);
            }
        } else if (!node.isNull()) {
            settings.put(path, SecretFreeText.ofCommand(node.asString("")));
        }
    }

    private static List<String> words(JsonNode command) {
        try {
            return command.isArray()
                    ? command.valueStream().map(word -> word.asString("")).toList()
                    : ShellWords.split(command.asString("").replace(" #", " \\#"));
        } catch (IllegalArgumentException e) {
            return List.of(command.asString(""));
        }
    }

    private static String line(List<String> words) {
        return String.join("\0", SecretFreeText.ofWords(words));
    }
}
