package raft.harness.search.shards;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.Driver;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.NetworkAttachmentConfig;
import com.github.dockerjava.api.model.ServiceModeConfig;
import com.github.dockerjava.api.model.ServiceRestartCondition;
import com.github.dockerjava.api.model.ServiceRestartPolicy;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.SwarmInfo;
import com.github.dockerjava.api.model.SwarmNode;
import com.github.dockerjava.api.model.SwarmNodeAvailability;
import com.github.dockerjava.api.model.SwarmNodeState;
import com.github.dockerjava.api.model.Task;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;

import raft.harness.real.docker.engine.Cleaner;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.Owner;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs shards on the machines of a Docker Swarm.
 *
 * <p>Each shard is a Swarm service that runs once (a job). Its results come back in its log, as a
 * {@link Parcel}. If a shard's machine or container dies, the shard runs again from the start. Only
 * the results of one attempt are used.
 */
public final class DockerSwarmRunner implements AutoCloseable {
    private static final String SOCKET = "/var/run/docker.sock";
    private static final int TRIES = 3;
    private static final long POLL_MILLIS = 1_000;
    private static final long LOG_SECONDS_MAX = 600;

    private final Engine engine;
    private final DockerClient docker;

    /** How often a shard had to start again. */
    private int repeated;

    /** Marks the services, so that they can be removed even if this process was killed. */
    private final Owner owner = Owner.here("raft-" + UUID.randomUUID().toString().substring(0, 8));

    /** The mode that runs a container once. The client library does not know it. */
    private static final class JobMode extends ServiceModeConfig {
        private static final long serialVersionUID = 1L;

        @JsonProperty("ReplicatedJob")
        Map<String, Integer> job() {
            return Map.of("TotalCompletions", 1, "MaxConcurrent", 1);
        }
    }

    /** A shard that has no results yet. */
    private final class Job {
        final Shard shard;
        final ServiceSpec service;
        String serviceId = "";

        /** Number of earlier attempts that gave no results. */
        int lost;

        Job(Shard shard, TaskSpec task) {
            this.shard = shard;
            this.service =
                    new ServiceSpec()
                            .withLabels(owner.labels())
                            .withMode(new JobMode())
                            .withTaskTemplate(task);
        }

        void start() {
            String name = owner.run() + "-" + shard.number() + (lost == 0 ? "" : "-again-" + lost);
            serviceId = docker.createServiceCmd(service.withName(name)).exec().getId();
        }
    }

    private DockerSwarmRunner(Engine engine) {
        this.engine = engine;
        this.docker = engine.commands();
    }

    /**
     * Connects to the Swarm of the local engine, or of DOCKER_HOST.
     *
     * @throws EngineException if the engine does not manage a Swarm
     */
    public static DockerSwarmRunner connect() throws EngineException {
        Engine engine = Engine.connect();
        SwarmInfo info = engine.commands().infoCmd().exec().getSwarm();
        if (info == null || !Boolean.TRUE.equals(info.getControlAvailable())) {
            engine.close();
            throw new EngineException(
                    "this Docker daemon does not manage a Swarm: run 'docker swarm init' and let"
                            + " the other machines join, or set DOCKER_HOST to a manager");
        }
        return new DockerSwarmRunner(engine);
    }

    /** Returns the name of this run of shards. The names of its services begin with it. */
    public String run() {
        return owner.run();
    }

    /** Returns the number of machines that accept work. */
    public int machineCount() {
        return (int)
                docker.listSwarmNodesCmd().exec().stream()
                        .filter(node -> !isDown(node))
                        .filter(DockerSwarmRunner::isActive)
                        .count();
    }

    /**
     * Runs all shards and waits for their results.
     *
     * @param withEngine whether the shards start containers of their own, in the engine of their
     *     machine
     * @param variables are added to the environment of each shard
     * @param arguments the arguments of {@code ./raft} for each shard
     * @param logs folder that receives the log of each shard
     * @param stopAfter if a shard ends with this exit status, the method does not wait for the
     *     other shards; -1 to always wait for all
     * @param progress receives a line of text whenever the shards' progress changes
     * @throws IOException if a shard failed several times, or the engine does not answer
     */
    public void run(
            String image,
            boolean withEngine,
            Map<String, String> variables,
            Map<Shard, List<String>> arguments,
            Path logs,
            int stopAfter,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        List<Job> open = new ArrayList<>();
        String last = "";
        arguments.forEach((shard, words) ->
                open.add(new Job(shard, task(image, withEngine, variables, words))));
        try {
            open.forEach(Job::start);
            while (!open.isEmpty()) {
                Thread.sleep(POLL_MILLIS);
                Set<String> down = new HashSet<>();
                docker.listSwarmNodesCmd().exec().stream()
                        .filter(DockerSwarmRunner::isDown)
                        .forEach(node -> down.add(node.getId()));
                int running = 0;
                for (Job job : List.copyOf(open)) {
                    List<Task> tasks =
                            docker.listTasksCmd().withServiceFilter(job.serviceId).exec();
                    Path log = logs.resolve("shard-" + job.shard.number() + ".log");
                    OptionalInt status = results(tasks, down, log);
                    if (status.isPresent()) {
                        docker.removeServiceCmd(job.serviceId).exec();
                        open.remove(job);
                        if (status.getAsInt() == stopAfter) {
                            return;
                        }
                    } else {
                        repeatIfLost(job, tasks, down, log);
                        running += tasks.stream().anyMatch(DockerSwarmRunner::isRunning) ? 1 : 0;
                    }
                }
                String now =
                        String.format(
                                "%d of %d shards finished, %d running%s",
                                arguments.size() - open.size(),
                                arguments.size(),
                                running,
                                repeated == 0 ? "" : "; " + repeated + " had to start again");
                if (!now.equals(last)) {
                    progress.accept(now);
                    last = now;
                }
            }
        } catch (RuntimeException e) {
            throw new IOException("the Swarm does not answer: " + Engine.rootMessage(e), e);
        }
    }

    /**
     * Fetches the log of a finished container. Returns the shard's exit status, or nothing if there
     * is no complete log.
     */
    private OptionalInt results(List<Task> tasks, Set<String> down, Path log)
            throws IOException, InterruptedException {
        for (Task task : tasks) {
            if (state(task) == TaskState.COMPLETE && !down.contains(task.getNodeId())) {
                fetch(task, log);
                OptionalInt status = Parcel.exitStatus(log);
                if (status.isPresent()) {
                    return status;
                }
            }
        }
        return OptionalInt.empty();
    }

    /** Starts a shard again if all its containers have ended or are lost, and none gave results. */
    private void repeatIfLost(Job job, List<Task> tasks, Set<String> down, Path log)
            throws IOException, InterruptedException {
        List<Task> lost = tasks.stream().filter(task -> isLost(task, down)).toList();
        if (job.lost + lost.size() >= TRIES) {
            throw new IOException(
                    String.format(
                            "shard %s failed %d times; the last reason: %s",
                            job.shard, TRIES, reason(lost.getLast(), log)));
        }
        if (!lost.isEmpty() && lost.size() == tasks.size()) {
            docker.removeServiceCmd(job.serviceId).exec();
            job.lost += lost.size();
            job.start();
            repeated++;
        }
    }

    private static boolean isLost(Task task, Set<String> down) {
        return switch (state(task)) {
            // A COMPLETE task is lost too: results() found no results in its log.
            case COMPLETE, SHUTDOWN, FAILED, REJECTED, REMOVE, ORPHANED -> true;
            default -> down.contains(String.valueOf(task.getNodeId()));
        };
    }

    private static TaskState state(Task task) {
        return task.getStatus().getState();
    }

    private static boolean isRunning(Task task) {
        return state(task) == TaskState.RUNNING;
    }

    private static boolean isDown(SwarmNode node) {
        return node.getStatus() != null && node.getStatus().getState() == SwarmNodeState.DOWN;
    }

    private static boolean isActive(SwarmNode node) {
        return node.getSpec() != null
                && node.getSpec().getAvailability() == SwarmNodeAvailability.ACTIVE;
    }

    /**
     * Returns the last line that a failed container printed. If it printed nothing, returns the
     * engine's error.
     */
    private String reason(Task task, Path log) throws IOException, InterruptedException {
        if (state(task) == TaskState.FAILED || state(task) == TaskState.COMPLETE) {
            fetch(task, log);
            List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
            Files.delete(log);
            if (!lines.isEmpty()) {
                return lines.getLast();
            }
        }
        String error = task.getStatus().getErr();
        return error == null ? "its machine is down" : error;
    }

    private void fetch(Task task, Path log) throws IOException, InterruptedException {
        try (OutputStream out = Files.newOutputStream(log)) {
            ResultCallback.Adapter<Frame> copy =
                    docker.logTaskCmd(task.getId())
                            .withStdout(true)
                            // Skip stderr after a success: it would mix with the results.
                            .withStderr(state(task) == TaskState.FAILED)
                            .exec(
                                    new ResultCallback.Adapter<>() {
                                        @Override
                                        public void onNext(Frame frame) {
                                            write(out, frame.getPayload());
                                        }
                                    });
            if (!copy.awaitCompletion(LOG_SECONDS_MAX, TimeUnit.SECONDS)) {
                copy.close();
            }
        } catch (RuntimeException e) {
            // The machine probably died after its container had finished. The shard runs again.
            Files.writeString(log, Engine.rootMessage(e) + "\n");
        }
    }

    private static void write(OutputStream out, byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TaskSpec task(
            String image,
            boolean withEngine,
            Map<String, String> variables,
            List<String> arguments) {
        List<String> environment =
                variables.entrySet().stream()
                        .map(one -> one.getKey() + "=" + one.getValue())
                        .toList();
        ContainerSpec container =
                new ContainerSpec()
                        .withImage(image)
                        .withArgs(arguments)
                        .withEnv(environment)
                        .withInit(true);
        TaskSpec task = new TaskSpec();
        if (withEngine) {
            container.withMounts(
                    List.of(
                            new Mount()
                                    .withType(MountType.BIND)
                                    .withSource(SOCKET)
                                    .withTarget(SOCKET)));
            // The Raft nodes publish their ports on the machine's own address. The shard needs the
            // host network to reach them.
            task.withNetworks(List.of(new NetworkAttachmentConfig().withTarget("host")));
        }
        return task.withContainerSpec(container)
                .withRestartPolicy(
                        new ServiceRestartPolicy().withCondition(ServiceRestartCondition.NONE))
                // Other drivers may drop the beginning of a log, or keep none.
                .withLogDriver(
                        new Driver().withName("json-file").withOptions(Map.of("max-size", "100g")));
    }

    /** Removes the remaining services and their containers. */
    @Override
    public void close() {
        Cleaner.removeRun(engine, owner.run());
        engine.close();
    }
}
