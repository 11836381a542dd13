package raft.harness.real.compose;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

import raft.harness.real.docker.engine.EngineLog;
import raft.harness.support.files.SecretFreeText;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.os.OperatingSystem;
import raft.harness.system.Deployment;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The services of a Compose file: the tested services and their dependencies.
 *
 * <p>Compose itself reads the file, so variables, anchors and included files work. {@link #forRun}
 * generates a new Compose file for each run. That file differs from the user's only where the lab
 * needs control. For example, each tested service joins the network of its pod, never restarts
 * automatically, and gets new volumes.
 */
public final class ComposeFile {
    /**
     * Settings that the lab removes or replaces. Some configure the network, which the lab sets up
     * itself. The others would get in the way of the test.
     */
    private static final List<String> REPLACED =
            List.of(
                    "networks",
                    "network_mode",
                    "ports",
                    "expose",
                    "hostname",
                    "domainname",
                    "container_name",
                    "extra_hosts",
                    "dns",
                    "dns_search",
                    "dns_opt",
                    "mac_address",
                    "links",
                    "external_links",
                    "restart",
                    "logging",
                    "profiles",
                    "scale",
                    "tty");

    private static final String NETWORK = "lab";
    private static final String NETWORK_SYSCTL = "net.";

    private final ObjectNode tree;
    private final SortedMap<String, Deployment.Host> hosts = new TreeMap<>();

    /** The same file, resolved without the user's secrets and the name of the project. */
    private ComposeFile neutral = this;

    /** Services that the tested ones depend on. */
    private final Set<String> helpers = new TreeSet<>();

    private final Set<String> leftOut = new TreeSet<>();

    /**
     * Reads a file.
     *
     * @param services names of the services to test; empty for all that {@code compose up} starts
     * @param port the port that clients use; null for the first one that a service publishes or
     *     exposes
     * @throws IOException if these services cannot be tested as they are; the message is one
     *     sentence
     */
    static ComposeFile read(
            Compose compose, Path file, List<String> services, @Nullable ServicePorts port)
            throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " does not exist; --compose takes your Compose file");
        }
        try {
            ObjectNode tree = tree(compose.config(file, Map.of()));
            Set<String> enabled = compose.enabled(file, profiles(tree));
            var read = new ComposeFile(tree, file.toString(), services, enabled, port);
            Map<String, String> variables = ComposeContent.neutralVariables(withBase(file), tree);
            try {
                if (!variables.isEmpty()) {
                    ObjectNode other = tree(compose.config(file, variables));
                    read.neutral = new ComposeFile(other, file.toString(), services, enabled, port);
                }
            } catch (IOException e) {
                // A variable with a secret's name is something else, such as a duration.
            }
            return read;
        } catch (YamlEngineException e) {
            throw new IOException(
                    "cannot parse Compose's output for " + file + ": " + e.getMessage(), e);
        }
    }

    /** Returns a file, after its base if it is an override file. */
    public static List<Path> withBase(Path file) {
        return OverrideFiles.withBase(
                        String.valueOf(file.getFileName()),
                        other -> Files.isRegularFile(file.resolveSibling(other)))
                .stream()
                .map(file::resolveSibling)
                .toList();
    }

    /** Reads the output of {@code compose config}. */
    static ObjectNode tree(String yaml) {
        Object read = new Load(LoadSettings.builder().build()).loadFromString(yaml);
        return JsonMapper.shared().valueToTree(read);
    }

    /** Returns the profiles of each service. */
    private static SortedMap<String, List<String>> profiles(ObjectNode tree) {
        SortedMap<String, List<String>> profiles = new TreeMap<>();
        tree.path("services")
                .properties()
                .forEach(service ->
                        profiles.put(service.getKey(), texts(service.getValue().path("profiles"))));
        return profiles;
    }

    /**
     * @param enabled the services that need no profile, or whose profile is enabled
     */
    ComposeFile(
            ObjectNode tree,
            String file,
            List<String> services,
            Set<String> enabled,
            @Nullable ServicePorts port)
            throws IOException {
        this.tree = tree;
        Set<String> known = profiles(tree).keySet();
        if (known.isEmpty()) {
            throw new IOException(file + " has no services; --compose takes your Compose file");
        }
        List<String> tested = services.isEmpty() ? usualServices(file, enabled) : services;
        for (String name : tested) {
            if (!known.contains(name)) {
                throw new IOException(
                        file
                                + " has no service '"
                                + name
                                + "'; it has "
                                + String.join(", ", known));
            }
        }
        addDependencies(tested, enabled);
        if (services.isEmpty()) {
            known.stream()
                    .filter(name -> !tested.contains(name) && !helpers.contains(name))
                    .forEach(leftOut::add);
        }
        List<String> sorted = tested.stream().sorted().toList();
        for (String name : tested) {
            refuse(name, service(name));
            hosts.put(
                    name,
                    host(name, port == null ? port(name) : port.of(sorted, sorted.indexOf(name))));
        }
        for (String name : helpers) {
            refuse(name, service(name));
        }
    }

    /** Copies a file, whose services then use the images of their drafts and build nothing. */
    ComposeFile(ComposeFile same, Map<String, Deployment.Draft> drafts) {
        this.tree = same.tree.deepCopy();
        hosts.putAll(same.hosts);
        helpers.addAll(same.helpers);
        leftOut.addAll(same.leftOut);
        neutral = same.neutral;
        drafts.forEach((name, draft) ->
                service(name).put("image", draft.image()).remove(List.of("build", "pull_policy")));
    }

    /** Returns the services to test if the user names none. */
    private List<String> usualServices(String file, Set<String> enabled) throws IOException {
        if (!enabled.isEmpty()) {
            return enabled.stream().sorted().toList();
        }
        // Services of different profiles may be different clusters, which must not be tested as
        // one.
        SortedMap<String, List<String>> profiles = profiles(tree);
        Set<String> all = new TreeSet<>();
        profiles.values().forEach(all::addAll);
        if (all.size() > 1) {
            throw new IOException(
                    "all services of "
                            + file
                            + " are in profiles ("
                            + String.join(", ", all)
                            + "); set COMPOSE_PROFILES, or name the services with --services");
        }
        return List.copyOf(profiles.keySet());
    }

    private void addDependencies(List<String> tested, Set<String> enabled) {
        List<String> open = new ArrayList<>(tested);
        while (!open.isEmpty()) {
            JsonNode needed = service(open.removeLast()).path("depends_on");
            if (needed instanceof ObjectNode conditions) {
                // An optional dependency does not enable a service's profile.
                conditions.remove(
                        conditions.propertyNames().stream()
                                .filter(name ->
                                        !conditions.path(name).path("required").asBoolean(true))
                                .filter(name -> !enabled.contains(name) && !tested.contains(name))
                                .toList());
            }
            Stream<String> names =
                    needed.isArray()
                            ? needed.valueStream().map(JsonNode::asString)
                            : needed.propertyNames().stream();
            names.filter(name -> !tested.contains(name) && helpers.add(name)).forEach(open::add);
        }
    }

    private ObjectNode service(String name) {
        return (ObjectNode) tree.path("services").path(name);
    }

    /**
     * Refuses settings that the lab cannot support. Dropping them silently would test a different
     * system from the one that the user runs.
     */
    public static void refuse(String name, JsonNode service) throws IOException {
        String mode = service.path("network_mode").asString("bridge");
        if (!Set.of("bridge", "default").contains(mode)) {
            throw new IOException(
                    name
                            + " uses network_mode: "
                            + mode
                            + ", but the lab must set up the network; remove this line, for example"
                            + " in a copy of the file");
        }
        for (String setting : List.of("volumes_from", "pid", "ipc")) {
            for (String value : texts(service.path(setting))) {
                if (value.startsWith("container:")) {
                    throw new IOException(
                            name
                                    + " uses "
                                    + setting
                                    + ": "
                                    + value
                                    + ", but a test must not touch your own containers; remove this"
                                    + " line, for example in a copy of the file");
                }
            }
        }
        if (service.path("privileged").asBoolean(false)) {
            throw new IOException(
                    name
                            + " is privileged, so it could undo faults; replace 'privileged' by the"
                            + " capabilities that it needs (cap_add)");
        }
        if (replicas(service) != 1) {
            throw new IOException(
                    name + " has several replicas; the lab needs one service for each node");
        }
        for (JsonNode network : service.path("networks")) {
            String address = network.path("ipv4_address").asString("");
            if (!address.isEmpty()) {
                throw new IOException(
                        name
                                + " has the fixed address "
                                + address
                                + ", but each run has a network of its own; let services find each"
                                + " other by their names");
            }
        }
    }

    public static int replicas(JsonNode service) {
        return service.path("scale").asInt(service.path("deploy").path("replicas").asInt(1));
    }

    private Deployment.Host host(String name, int port) {
        JsonNode service = service(name);
        Map<String, String> sysctls = new LinkedHashMap<>();
        entries(service.path("sysctls"))
                .forEach((key, value) -> {
                    if (key.startsWith(NETWORK_SYSCTL)) {
                        sysctls.put(key, value);
                    }
                });
        return new Deployment.Host(
                port,
                service.path("hostname").asString(""),
                List.copyOf(aliases(service, name)),
                texts(service.path("extra_hosts")).stream()
                        .map(line -> line.replaceFirst("=", ":"))
                        .toList(),
                texts(service.path("dns")),
                sysctls);
    }

    /** Returns the names under which other services find this one. */
    private Set<String> aliases(JsonNode service, String name) {
        Set<String> aliases = new LinkedHashSet<>(List.of(name));
        for (String other : List.of("container_name", "hostname")) {
            aliases.add(service.path(other).asString(name));
        }
        for (JsonNode network : service.path("networks")) {
            aliases.addAll(texts(network.path("aliases")));
        }
        for (JsonNode other : tree.path("services")) {
            texts(other.path("links")).stream()
                    .filter(link -> link.startsWith(name + ":"))
                    .forEach(link -> aliases.add(link.substring(name.length() + 1)));
        }
        return aliases;
    }

    /** Returns the first TCP port that a service publishes or exposes. */
    private int port(String name) throws IOException {
        for (String list : List.of("ports", "expose")) {
            for (JsonNode port : service(name).path(list)) {
                String text =
                        port.isObject()
                                ? port.path("target").asString()
                                        + "/"
                                        + port.path("protocol").asString("tcp")
                                : port.asString();
                // The short form is [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL].
                String target = text.replaceFirst(".*:", "").replaceFirst("/tcp$", "");
                if (target.matches("\\d+")) {
                    return Integer.parseInt(target);
                }
            }
        }
        throw new IOException(name + " publishes no port; name its client port with --port");
    }

    private static List<String> texts(JsonNode node) {
        return node.isObject()
                ? entries(node).entrySet().stream()
                        .map(entry -> entry.getKey() + ":" + entry.getValue())
                        .toList()
                : node.isArray()
                        ? node.valueStream().map(JsonNode::asString).toList()
                        : node.isString() ? List.of(node.asString()) : List.of();
    }

    /** Reads a mapping. Compose also allows it as a list of {@code KEY=VALUE}. */
    public static Map<String, String> entries(JsonNode node) {
        Map<String, String> entries = new LinkedHashMap<>();
        if (node.isArray()) {
            for (JsonNode line : node) {
                String[] parts = line.asString("").split("=", 2);
                entries.put(parts[0], parts.length == 1 ? "" : parts[1]);
            }
        } else {
            node.forEachEntry((key, value) -> entries.put(key, value.asString("")));
        }
        return entries;
    }

    /** Adds entries to a mapping of a service. */
    private static void add(ObjectNode service, String mapping, Map<String, String> more) {
        ObjectNode entries;
        if (service.get(mapping) instanceof ObjectNode present) {
            entries = present;
        } else {
            Map<String, String> present = entries(service.path(mapping));
            entries = service.putObject(mapping);
            present.forEach(entries::put);
        }
        // Escape $, because Compose replaces variables again when it reads the new file.
        more.forEach((key, value) -> entries.put(key, value.replace("$", "$$")));
    }

    /** Returns the tested services by name. */
    SortedMap<String, Deployment.Host> hosts() {
        return hosts;
    }

    /** Returns the names of services that are started because a tested one depends on them. */
    Set<String> helpers() {
        return helpers;
    }

    /** Returns the services that are not tested only because their profiles are not enabled. */
    Set<String> leftOut() {
        return leftOut;
    }

    /**
     * Returns the file for one run.
     *
     * @param copies folder for copies of mounted host files, so that services cannot change the
     *     originals
     */
    String forRun(Deployment.Site site, Map<String, Deployment.Fitting> fittings, Path copies)
            throws IOException {
        ObjectNode file = forRun(site, copies);
        fittings.forEach((name, fitting) -> {
            ObjectNode service = (ObjectNode) file.path("services").path(name);
            if (!fitting.command().isEmpty()) {
                service.remove("command");
                ArrayNode words = service.putArray("entrypoint");
                fitting.command().forEach(word -> words.add(word.replace("$", "$$")));
            }
            fitting.volumes()
                    .forEach((path, volume) -> {
                        Mounts.replace(service, path, volume);
                        file.withObjectProperty("volumes")
                                .putObject(volume)
                                .put("external", true)
                                .put("name", volume);
                    });
        });
        return file.toPrettyString();
    }

    /**
     * Returns a file for containers that are only created. They need no network and no other
     * service.
     */
    String draft(Deployment.Site site, Path copies) throws IOException {
        ObjectNode file = forRun(site, copies);
        file.remove("networks");
        for (JsonNode service : file.path("services")) {
            ((ObjectNode) service)
                    .put("network_mode", "none")
                    .remove(List.of("depends_on", "networks"));
        }
        return file.toPrettyString();
    }

    /** Gives each tested service a volume at this path, unless it mounts something there. */
    void addVolume(String path) {
        hosts.keySet().forEach(name -> Mounts.addVolume(service(name), path));
    }

    private ObjectNode forRun(Deployment.Site site, Path copies) throws IOException {
        ObjectNode file = tree.deepCopy();
        file.remove(List.of("name", "networks"));
        ObjectNode services = (ObjectNode) file.get("services");
        for (String name : List.copyOf(services.propertyNames())) {
            if (!hosts.containsKey(name) && !helpers.contains(name)) {
                services.remove(name);
                continue;
            }
            ObjectNode service = (ObjectNode) services.get(name);
            Mounts.protect(name, service, copies.resolve(name));
            service.remove(REPLACED);
            service.put("container_name", site.container(name));
            service.put("restart", "no");
            ObjectNode logging = service.putObject("logging").put("driver", "json-file");
            EngineLog.OPTIONS.forEach(logging.putObject("options")::put);
            add(service, "labels", site.labels());
            // Compose names such an image after the run, so no later run can use it. The labels let
            // the lab remove it.
            if (!service.has("image") && service.get("build") instanceof ObjectNode build) {
                add(build, "labels", site.labels());
            }
            if (service.get("deploy") instanceof ObjectNode deploy) {
                deploy.remove("restart_policy");
            }
            if (hosts.containsKey(name)) {
                service.put("network_mode", "container:" + site.network(name));
                add(service, "environment", site.environment());
                // Network sysctls are set on the container that owns the network.
                Map<String, String> sysctls = entries(service.path("sysctls"));
                sysctls.keySet().removeIf(key -> key.startsWith(NETWORK_SYSCTL));
                service.remove("sysctls");
                add(service, "sysctls", sysctls);
            } else {
                var aliases = service.putObject("networks").putObject(NETWORK).putArray("aliases");
                aliases(service(name), name).forEach(aliases::add);
            }
        }
        if (!helpers.isEmpty()) {
            file.putObject("networks")
                    .putObject(NETWORK)
                    .put("external", true)
                    .put("name", site.prefix() + "net");
        }
        if (file.get("volumes") instanceof ObjectNode volumes) {
            for (String name : List.copyOf(volumes.propertyNames())) {
                // Drop the volume's driver and options: they could point to the user's real data.
                add(
                        volumes.putObject(name).put("name", site.prefix() + "volume-" + name),
                        "labels",
                        site.labels());
            }
        }
        return file;
    }

    /** Returns what a started service needs that virtual time cannot simulate, or "". */
    public String whyNotSimulated() {
        return Stream.concat(hosts.keySet().stream(), helpers.stream())
                .map(name -> ServiceSettings.obstacle(name, tree))
                .filter(words -> !words.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Returns the files and folders of this machine that the started services mount. */
    public List<Path> mounted() {
        return started().stream().flatMap(service -> Mounts.sources(service).stream()).toList();
    }

    /** Returns, by service, who must get the volumes that stand for empty folders. */
    public Map<String, List<Deployment.VolumeOwner>> volumeOwners() throws IOException {
        Map<String, List<Deployment.VolumeOwner>> all = new TreeMap<>();
        for (String name : Iterables.concat(hosts.keySet(), helpers)) {
            all.put(name, VolumeOwners.of(service(name), OperatingSystem.current()));
        }
        all.values().removeIf(List::isEmpty);
        return all;
    }

    /** Returns the network settings of a started service. One that is not tested has no port. */
    public Deployment.Host network(String name) {
        return hosts.containsKey(name) ? hosts.get(name) : host(name, 0);
    }

    public SortedMap<String, ServiceSettings.Condition> dependencies(String name) {
        return ServiceSettings.dependencies(service(name));
    }

    /** Returns the whole file as Compose has resolved it. It may hold secrets. */
    public String settings() {
        return tree.toString();
    }

    /**
     * Returns the {@link #settings} of a file as they would be in another folder. Compose names the
     * project, its networks and its volumes after the folder.
     */
    public static String inFolder(String settings, Path folder, Path other) {
        return settings.replaceAll(
                "(?<=\"name\":\")" + Pattern.quote(projectName(folder)) + "(?=[\"_])",
                projectName(other));
    }

    /** Returns whether these {@link #settings} have the project's name. Compose 1 leaves it out. */
    public static boolean namesProject(String settings) {
        return JsonMapper.shared().readTree(settings).has("name");
    }

    private static String projectName(Path folder) {
        return String.valueOf(folder.getFileName())
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9_-]", "")
                .replaceFirst("^[_-]+", "");
    }

    /**
     * Returns the settings with which a run starts the services, for a checksum. The text has no
     * secrets, and names an image by its position in {@link #readyImages}.
     */
    public String content() {
        StringBuilder content = new StringBuilder();
        for (String name : Iterables.concat(hosts.keySet(), helpers)) {
            ObjectNode service = neutral.service(name).deepCopy().remove(REPLACED);
            service.remove(
                    List.copyOf(service.propertyNames()).stream()
                            .filter(key -> key.startsWith("x-"))
                            .toList());
            String image = service(name).path("image").asString("");
            service.put("image", readyImages().indexOf(image));
            // These have the real paths, and the volume of --data.
            service.set("volumes", service(name).path("volumes").deepCopy());
            Deployment.Host host = neutral.network(name);
            String settings =
                    List.of(
                                    name,
                                    host.port(),
                                    host.hostname(),
                                    host.aliases(),
                                    new TreeSet<>(host.extraHosts()),
                                    host.dns())
                            + ComposeContent.of(service).toString();
            content.append(
                    SecretFreeText.withoutValuesOf(entries(service.path("environment")), settings));
        }
        return content.toString();
    }

    /** Returns the files of this machine that the services get as secrets. */
    public Set<Path> secretFiles() {
        Set<Path> files = new HashSet<>();
        for (JsonNode secret : tree.path("secrets")) {
            files.add(Path.of(secret.path("file").asString("")));
        }
        for (ObjectNode service : started()) {
            Map<String, String> variables = entries(service.path("environment"));
            variables
                    .keySet()
                    .removeIf(name ->
                            !name.endsWith("_FILE")
                                    || !SecretVariables.isSecret(
                                            name.replaceFirst("_FILE$", ""), "any value"));
            for (JsonNode written : service.path("volumes")) {
                ObjectNode mount = Mounts.longForm(written);
                Path source = Path.of(mount.path("source").asString(""));
                Path target = Path.of(mount.path("target").asString(""));
                if (target.startsWith("/run/secrets")) {
                    files.add(source);
                }
                variables.values().stream()
                        .map(Path::of)
                        .filter(file -> file.startsWith(target))
                        .forEach(file -> files.add(source.resolve(target.relativize(file))));
            }
        }
        files.removeIf(file -> !file.isAbsolute());
        return files;
    }

    /** Returns whether the build of a started service gets a secret. */
    public boolean buildsWithSecrets() {
        return started().stream()
                .map(service -> service.path("build"))
                .anyMatch(build ->
                        build.has("secrets")
                                || !SecretFreeText.ofCommand(build.toString())
                                        .equals(build.toString()));
    }

    /** Returns the folders and Dockerfiles from which the started services are built. */
    public List<Path> buildSources() {
        List<Path> sources = new ArrayList<>();
        for (ObjectNode service : started()) {
            JsonNode build = service.path("build");
            if (!build.isMissingNode()) {
                Path context =
                        Path.of((build.isString() ? build : build.path("context")).asString("."));
                sources.add(context);
                sources.add(context.resolve(build.path("dockerfile").asString("Dockerfile")));
            }
        }
        return sources;
    }

    /** Returns the images of the started services, except those that Compose builds. */
    public List<String> readyImages() {
        Set<JsonNode> built =
                started().stream()
                        .filter(service -> service.has("build"))
                        .map(service -> service.path("image"))
                        .collect(Collectors.toSet());
        return started().stream()
                .map(service -> service.path("image"))
                .filter(image -> image.isString() && !built.contains(image))
                .map(JsonNode::asString)
                .distinct()
                .toList();
    }

    private List<ObjectNode> started() {
        return Stream.concat(hosts.keySet().stream(), helpers.stream()).map(this::service).toList();
    }
}
