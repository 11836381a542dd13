package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.Forwarding;
import raft.harness.real.netns.LocalNode;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes the nodes of {@code --run} as the services of a Compose file. */
final class CommandServices {
    private static final String SOURCE = "/raftlab-source";

    /**
     * At its first start, a node copies the user's files to the path that they have on this
     * machine.
     */
    private static final String START =
"""
mkdir -p "$1" "$2" && cd "$1" || exit
[ -e "$2.copied" ] || { tar -C %s --exclude=./histories --exclude=./.git -cf - . | tar -xf - && { sync -f . || sync; } && : >"$2.copied"; } || exit
eval "$4" || exit
exec sh -c "$3"
"""
                    .formatted(SOURCE);

    private CommandServices() {}

    /**
     * Writes the file into the run's folder, and returns its path.
     *
     * @param built a folder with programs that the lab has compiled for the nodes, or null
     */
    static Path write(
            List<LocalNode> nodes,
            String image,
            Path workingFolder,
            String dataFolder,
            @Nullable Path built,
            Path runFolder)
            throws IOException {
        // Without ::1, because only IPv4 is forwarded.
        Path hosts =
                Files.writeString(runFolder.resolve("hosts"), "127.0.0.1 localhost\n")
                        .toAbsolutePath();
        Map<String, Path> mounts =
                new TreeMap<>(Map.of(SOURCE, workingFolder, "/etc/hosts", hosts));
        if (built != null) {
            mounts.put(built.toString(), built);
        }
        ObjectNode file = JsonMapper.shared().createObjectNode();
        ObjectNode services = file.putObject("services");
        for (LocalNode node : nodes) {
            ObjectNode service =
                    services.putObject(node.name())
                            .put("image", image)
                            .put("init", true)
                            .put("user", "0")
                            .put("stdin_open", true);
            ArrayNode command = service.putArray("entrypoint");
            Stream.of(
                            "sh",
                            "-c",
                            START,
                            node.name(),
                            workingFolder.toString(),
                            dataFolder,
                            node.command(),
                            node.writeFiles())
                    .map(CommandServices::literal)
                    .forEach(command::add);
            if (!node.hostName(nodes).isEmpty()) {
                service.put("hostname", node.hostName(nodes));
            }
            node.aliases(nodes)
                    .forEach(
                            service.putObject("networks").putObject("default").putArray("aliases")
                                    ::add);
            service.putArray("expose").add(node.port());
            ObjectNode environment = service.putObject("environment").put("PYTHONUNBUFFERED", "1");
            node.environment().forEach((name, value) -> environment.put(name, literal(value)));
            Forwarding.SETTINGS.forEach(service.putObject("sysctls")::put);
            ArrayNode volumes = service.putArray("volumes");
            Stream.of(dataFolder, workingFolder.toString())
                    .forEach(target ->
                            volumes.addObject()
                                    .put("type", "volume")
                                    .put("target", literal(target)));
            mounts.forEach((target, source) ->
                    volumes.addObject()
                            .put("type", "bind")
                            .put("source", literal(source.toString()))
                            .put("target", literal(target))
                            .put("read_only", true));
        }
        return Files.writeString(runFolder.resolve("run-compose.json"), file.toPrettyString());
    }

    /** Compose would replace variables. */
    private static String literal(String text) {
        return text.replace("$", "$$");
    }
}
