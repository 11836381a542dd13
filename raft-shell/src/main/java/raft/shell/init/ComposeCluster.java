package raft.shell.init;

import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;

import raft.harness.real.compose.ComposeFile;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The services of a Compose file that look like the nodes of one cluster. The file is read without
 * Compose, which may not be installed yet.
 *
 * @param nodes by name
 * @param hasOthers whether the file has further services
 */
record ComposeCluster(String file, SortedMap<String, JsonNode> nodes, boolean hasOthers) {
    /** Each alias of YAML can double the number of values. */
    private static final int SIZE_MAX = 100_000;

    private static final String FOUNDER = "(?i).*(leader|master|primary|seed|bootstrap).*";

    /** The images of stores that a project uses, or compares itself with. */
    private static final String OTHER_STORE = "(.*/)?(redis|postgres|mysql|mongo|etcd)(:.*)?";

    /** Returns the first file with a cluster. Those that Compose finds itself come first. */
    static Optional<ComposeCluster> find(Project project) {
        return Stream.of("(docker-)?compose\\.ya?ml", ".*compose.*\\.ya?ml")
                .flatMap(name -> project.files(name).stream())
                .flatMap(file -> in(project, file).stream())
                .findFirst();
    }

    static Optional<ComposeCluster> in(Project project, String file) {
        JsonNode services = read(project.text(file)).path("services");
        List<String> candidates =
                services.propertyNames().stream()
                        .filter(name -> mayBeNode(name, services.path(name)))
                        .toList();
        // Nodes have numbered names, or else the same image.
        List<String> names = largest(candidates, name -> name.replaceAll("\\d+|[-_][a-g]$", ""));
        if (names.size() < 2) {
            names = largest(candidates, name -> image(name, services.path(name)));
        }
        if (names.size() < 2) {
            return Optional.empty();
        }
        SortedMap<String, JsonNode> nodes = new TreeMap<>(Maps.toMap(names, services::path));
        candidates.stream()
                .filter(name -> name.matches(FOUNDER))
                .forEach(name -> nodes.put(name, services.path(name)));
        return Optional.of(new ComposeCluster(file, nodes, nodes.size() < services.size()));
    }

    private static List<String> largest(List<String> names, Function<String, String> kind) {
        return names.stream()
                .collect(Collectors.groupingBy(kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private static String image(String name, JsonNode service) {
        return service.has("image") || service.has("build")
                ? service.path("image") + " " + service.path("build")
                : name;
    }

    private static boolean mayBeNode(String name, JsonNode service) {
        return !MainProgram.isTool(name)
                && !service.path("image").asString("").matches(OTHER_STORE);
    }

    private static JsonNode read(String yaml) {
        try {
            // The schema allows merge keys.
            LoadSettings settings = LoadSettings.builder().setSchema(new CoreSchema()).build();
            Object tree =
                    new Load(settings)
                            .loadFromString(yaml.replaceAll("\\$\\{\\w+:?-([^}\n]*)}", "$1"));
            return size(tree, 0) > SIZE_MAX
                    ? MissingNode.getInstance()
                    : JsonMapper.shared().valueToTree(tree);
        } catch (YamlEngineException | JacksonException | StackOverflowError e) {
            return MissingNode.getInstance();
        }
    }

    /** Counts the values, and stops above the limit. */
    private static int size(@Nullable Object tree, int before) {
        int count = before + 1;
        if ((tree instanceof Map<?, ?> map ? map.values() : tree)
                instanceof Collection<?> children) {
            for (Iterator<?> child = children.iterator(); child.hasNext() && count <= SIZE_MAX; ) {
                count = size(child.next(), count);
            }
        }
        return count;
    }

    /** Returns why the lab would refuse these services, or "". */
    String obstacle() {
        try {
            for (Map.Entry<String, JsonNode> node : nodes.entrySet()) {
                ComposeFile.refuse(node.getKey(), node.getValue());
            }
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Returns the variables and the command of each node. The command may be only arguments. */
    List<StartLine> lines(Project project) {
        return nodes.values().stream()
                .map(
                        service ->
                                new StartLine(
                                        file, "", variables(service), command(project, service)))
                .toList();
    }

    private static List<String> variables(JsonNode service) {
        return new TreeMap<>(ComposeFile.entries(service.path("environment")))
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .filter(word -> word.matches("[A-Z_][A-Z_0-9]*=[^$\n]*"))
                        .toList();
    }

    private List<String> command(Project project, JsonNode service) {
        List<String> words =
                Stream.of("entrypoint", "command")
                        .map(service::path)
                        .flatMap(
                                part ->
                                        part.isArray()
                                                ? part.valueStream().map(word -> word.asString(""))
                                                : ScriptVariables.words(part.asString("")).stream())
                        .toList();
        if (words.indexOf("-c") != 1 || !words.getFirst().endsWith("sh")) {
            return words;
        }
        List<StartLine> script = ScriptReader.commands(project, file, words.getLast());
        return script.isEmpty() ? List.of() : script.getLast().words();
    }

    Optional<ClientPort.Guess> port(Project project, ClientPort ports) {
        List<Map<String, String>> published =
                nodes.values().stream().map(ComposeCluster::published).toList();
        List<StartLine> lines = lines(project);
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String settings = ClientPort.settings(lines.get(i));
            texts.add(
                    settings
                            + "\n"
                            + published.get(i).keySet().stream()
                                    .filter(port -> !settings.contains(port))
                                    .collect(Collectors.joining("\n")));
        }
        // Without a guess, the lab takes the first published port.
        return ports.among(texts, published.getFirst())
                .filter(
                        guess ->
                                published.getFirst().isEmpty()
                                        || published.getFirst().containsKey(guess.series().at(0)));
    }

    boolean publishesPorts() {
        return nodes.values().stream()
                .allMatch(service -> service.has("ports") || service.has("expose"));
    }

    /** Returns the port of this machine for each port of a container. */
    private static Map<String, String> published(JsonNode service) {
        Map<String, String> ports = new LinkedHashMap<>();
        for (JsonNode port : service.path("ports")) {
            String text =
                    port.isObject()
                            ? port.path("published").asString("")
                                    + ":"
                                    + port.path("target").asString("")
                            : port.asString("");
            List<String> parts =
                    List.of((":" + text.replace("/tcp", "")).split(":", -1)).reversed();
            ports.put(parts.get(0), parts.get(1));
        }
        return ports;
    }
}
