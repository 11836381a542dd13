package raft.shell.init;

import com.google.common.collect.Maps;

import raft.harness.real.compose.ComposeFile;
import raft.harness.real.compose.OverrideFiles;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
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
 * The services of a Compose file that look like the nodes of one cluster.
 *
 * @param nodes by name
 * @param hasOthers whether the file has further services
 */
record ComposeCluster(String file, SortedMap<String, JsonNode> nodes, boolean hasOthers) {
    private static final String FOUNDER = "(?i).*(leader|master|primary|seed|bootstrap).*";

    /** The images of stores that a project uses, or compares itself with. */
    private static final String OTHER_STORE = "(.*/)?(redis|postgres|mysql|mongo|etcd)(:.*)?";

    /** Returns the project's Compose files. Those that Compose finds itself come first. */
    static List<String> files(Project project) {
        return Stream.of("(docker-)?compose\\.ya?ml", ".*compose.*\\.ya?ml")
                .flatMap(name -> project.files(name).stream())
                .map(file -> withOverride(project, file))
                .distinct()
                .toList();
    }

    private static String withOverride(Project project, String file) {
        String folder = Project.folder(file);
        return Project.join(
                folder,
                OverrideFiles.complete(
                        Project.name(file), name -> project.isFile(Project.join(folder, name))));
    }

    /**
     * @param acceptsOtherStores whether the nodes may be those of a well-known store
     * @throws IOException with a clause that says why the file has no cluster
     */
    static ComposeCluster in(Project project, String file, boolean acceptsOtherStores)
            throws IOException {
        JsonNode services = ComposeReader.services(project, file, System.getenv());
        List<String> all =
                services.propertyNames().stream()
                        .filter(name -> !MainProgram.isTool(name))
                        .toList();
        List<String> names =
                nodes(
                        services,
                        all.stream()
                                .filter(name ->
                                        !services.path(name)
                                                .path("image")
                                                .asString("")
                                                .matches(OTHER_STORE))
                                .toList());
        if (names.isEmpty()) {
            names = nodes(services, all);
            if (names.isEmpty()) {
                throw new IOException("it has no two similar services that could be nodes");
            }
            if (!acceptsOtherStores) {
                throw new IOException(
                        "its similar services run another store; to test them, add --compose "
                                + file);
            }
        }
        return new ComposeCluster(
                file,
                new TreeMap<>(Maps.toMap(names, services::path)),
                names.size() < services.size());
    }

    /** Nodes have numbered names, or else the same image, or they are replicas of one service. */
    private static List<String> nodes(JsonNode services, List<String> candidates) {
        List<String> names = largest(candidates, name -> name.replaceAll("\\d+|[-_][a-g]$", ""));
        if (names.size() < 2) {
            names = largest(candidates, name -> image(name, services.path(name)));
        }
        if (names.size() < 2) {
            return candidates.stream()
                    .filter(name -> ComposeFile.replicas(services.path(name)) > 1)
                    .toList();
        }
        return Stream.concat(
                        names.stream(), candidates.stream().filter(name -> name.matches(FOUNDER)))
                .distinct()
                .toList();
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
                .map(service ->
                        new StartLine(file, "", variables(service), command(project, service)))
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
                        .flatMap(part ->
                                part.isArray()
                                        ? part.valueStream().map(word -> word.asString(""))
                                        : ScriptVariables.words(part.asString("")).stream())
                        .toList();
        if (words.indexOf("-c") != 1 || !words.getFirst().endsWith("sh")) {
            return words;
        }
        List<StartLine> script = ScriptReader.read(project, file, words.getLast()).commands();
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
                .filter(guess ->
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
