package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Kits;
import raft.harness.clients.program.Program;
import raft.harness.cluster.ClusterKind;
import raft.harness.plan.NodeImplementation;
import raft.harness.real.docker.engine.DockerOptions;
import raft.harness.real.host.Equipment;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.Secrets;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the user has asked to test, as the options give it. Null means that an option was not given.
 *
 * @param cluster where our own node runs
 * @param diskBytes how much each node may write
 */
public record Choice(
        @Nullable String bin,
        List<String> binArguments,
        @Nullable String image,
        @Nullable String system,
        @Nullable String bug,
        @Nullable ClusterKind cluster,
        boolean tls,
        @Nullable Long diskBytes,
        @Nullable Path compose,
        List<String> services,
        @Nullable String run,
        @Nullable Path workingFolder,
        Client client,
        Nodes nodes) {
    /**
     * How to talk to a store that the lab has no driver for.
     *
     * @param builtIn the options of the lab's own clients for HTTP and Redis, with their values
     */
    public record Client(
            @Nullable String program,
            List<String> builtIn,
            @Nullable String port,
            @Nullable String leader) {
        /** Returns the files that its commands name. */
        List<Path> files() {
            return ProgramParts.namedIn(
                    Path.of("").toAbsolutePath(),
                    Stream.of(program, leader).filter(Objects::nonNull).toList());
        }

        boolean isGiven() {
            return !words().isEmpty();
        }

        /**
         * Returns the user's program, or one of the lab's own clients. It can import the kits.
         *
         * @param needer the option that needs a client
         */
        Program find(String needer, Installation lab) throws IOException {
            if (program == null && builtIn.isEmpty()) {
                throw new IOException(
                        needer
                                + " needs --client PROGRAM, which forwards operations to your "
                                + (needer.equals("--run") ? "nodes" : "services")
                                + ", or --http-read and --http-write, or --redis; 'raft init'"
                                + " writes a client, see docs/clients.md");
            }
            boolean http = builtIn.stream().anyMatch(word -> word.startsWith("--http-"));
            if (program != null
                    ? !builtIn.isEmpty()
                    : builtIn.contains("--redis")
                            ? http
                            : !builtIn.containsAll(List.of("--http-read", "--http-write"))) {
                throw new IOException(
                        "name one client: --client, or --redis, or --http-read with --http-write");
            }
            Path kit = lab.kits();
            if (program == null
                    && !Kits.ownPython().startsWith("/")
                    && FileTools.program("python3", System.getenv().getOrDefault("PATH", ""))
                            .isEmpty()) {
                throw new IOException(
                        "the lab's clients for HTTP and Redis need python3; install it, or name"
                                + " your own with --client");
            }
            Program found =
                    program != null
                            ? Kits.client(program)
                            : new Program(
                                    Stream.concat(
                                                    Program.find(
                                                            Kits.ownPython(),
                                                            List.of(
                                                                    kit.resolve("raftlab_stores.py")
                                                                            .toString()))
                                                            .command()
                                                            .stream(),
                                                    builtIn.stream())
                                            .toList());
            return Kits.around(found, kit);
        }

        public List<String> words() {
            List<String> words = new ArrayList<>();
            ShellWords.add(words, "--client", program);
            words.addAll(builtIn);
            ShellWords.add(words, "--port", port);
            ShellWords.add(words, "--leader", leader);
            return words;
        }
    }

    /**
     * The options for all real nodes.
     *
     * @param logFailures patterns of log lines that count as violations
     * @param files a pattern for the files that faults may damage
     * @param data a folder in which a node keeps its files, if the lab cannot know it
     */
    public record Nodes(
            Map<String, String> environment,
            @Nullable Duration startup,
            @Nullable Duration shutdown,
            List<String> logFailures,
            boolean skipsSelfTest,
            @Nullable String files,
            @Nullable String data) {
        Equipment equipment(Setup setup) {
            return new Equipment(
                    setup.needs(),
                    files == null ? "" : files,
                    shutdown == null ? Equipment.SHUTDOWN_MILLIS : shutdown.toMillis());
        }

        /** Returns the secrets with which a run begins. */
        public Secrets newSecrets() {
            var secrets = new Secrets();
            secrets.addVariables(environment);
            return secrets;
        }

        boolean isGiven() {
            return !words().isEmpty();
        }

        long startupMillis() {
            return startup == null ? DockerOptions.STARTUP_TIMEOUT_MILLIS : startup.toMillis();
        }

        public List<String> words() {
            List<String> words = new ArrayList<>();
            environment.forEach(
                    (name, value) -> ShellWords.add(words, "--env", name + "=" + value));
            ShellWords.add(words, "--startup", startup == null ? null : startup.toMillis() + "ms");
            ShellWords.add(
                    words, "--shutdown", shutdown == null ? null : shutdown.toMillis() + "ms");
            logFailures.forEach(pattern -> ShellWords.add(words, "--log-failure", pattern));
            ShellWords.add(words, "--files", files);
            ShellWords.add(words, "--data", data);
            if (skipsSelfTest) {
                words.add("--no-self-test");
            }
            return SecretVariables.withoutValues(words);
        }
    }

    /** Returns the files that its commands and variables name as the place of a secret. */
    Set<Path> secretFiles(Path folder) {
        return ProgramParts.secretsNamedIn(
                folder,
                Stream.concat(
                        Stream.of(
                                        run,
                                        bin,
                                        String.join(" ", binArguments),
                                        client.program(),
                                        client.leader())
                                .filter(Objects::nonNull),
                        nodes.words().stream()));
    }

    /** Returns whether this is our own node, perhaps with a planted bug. */
    public boolean isOwnNode() {
        return bin == null && image == null && system == null && compose == null && run == null;
    }

    /** Returns whether our own node could run in Docker as well as in the simulation. */
    public boolean leavesClusterOpen() {
        return isOwnNode() && cluster == null && !tls && diskBytes == null && !nodes.isGiven();
    }

    /** Returns the options that a saved scenario needs to name its nodes. */
    public NodeImplementation simulatedNodes() {
        return new NodeImplementation(bin, bug);
    }

    /** Returns whether the user has chosen the simulation of our own node. */
    public boolean isSimulation() {
        return cluster == ClusterKind.SIM;
    }

    public Choice withCluster(ClusterKind kind) {
        return new Choice(
                bin,
                binArguments,
                image,
                system,
                bug,
                kind,
                tls,
                diskBytes,
                compose,
                services,
                run,
                workingFolder,
                client,
                nodes);
    }

    /** Returns this choice with another image, or else with another system. */
    public Choice against(String other) {
        return new Choice(
                bin,
                binArguments,
                image == null ? null : other,
                image == null ? other : system,
                bug,
                cluster,
                tls,
                diskBytes,
                compose,
                services,
                run,
                workingFolder,
                client,
                nodes);
    }

    /** Returns the options that say which node runs in the lab's own containers or simulation. */
    public List<String> variantWords() {
        List<String> words = new ArrayList<>();
        ShellWords.add(words, "--disk-size", diskBytes);
        if (tls) {
            words.add("--tls");
        }
        ShellWords.add(words, "--image", image);
        ShellWords.add(words, "--system", system);
        ShellWords.add(words, "--bug", bug);
        return words;
    }
}
