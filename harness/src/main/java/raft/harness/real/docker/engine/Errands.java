package raft.harness.real.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Volume;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

import raft.harness.real.host.Shell;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs commands in short-lived containers that have the fault tools, no network, and only the
 * capabilities that they ask for.
 */
public final class Errands {
    private static final long PATIENCE_SECONDS = 120;

    private final Engine engine;
    private final String image;
    private final Map<String, String> labels;

    /**
     * @param labels those of the run, so that its end removes what is left
     */
    public Errands(Engine engine, String image, Map<String, String> labels) {
        this.engine = engine;
        this.image = image;
        this.labels = labels;
    }

    /** Returns errands whose leftovers the next run removes, if this process dies. */
    public static Errands outsideRuns(Engine engine, String image) {
        return new Errands(engine, image, Owner.here("errand").labels());
    }

    /**
     * Runs a command and removes its container.
     *
     * @param volumes the name of each volume, by the path at which to mount it
     */
    public Shell.Answer run(
            List<String> command, Map<String, String> volumes, Capability... capabilities)
            throws IOException {
        List<Bind> binds =
                volumes.entrySet().stream()
                        .map(one -> new Bind(one.getValue(), new Volume(one.getKey()), true))
                        .toList();
        return run(
                command,
                HostConfig.newHostConfig().withBinds(binds).withCapAdd(capabilities),
                _ -> {});
    }

    /** Runs a command that finds copies of these files in an existing folder of the image. */
    public Shell.Answer runOnCopies(List<String> command, List<Path> files, String folder)
            throws IOException {
        var archive = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(archive)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (Path file : files) {
                byte[] content = Files.readAllBytes(file);
                var entry = new TarArchiveEntry(String.valueOf(file.getFileName()));
                entry.setSize(content.length);
                tar.putArchiveEntry(entry);
                tar.write(content);
                tar.closeArchiveEntry();
            }
        }
        return run(
                command,
                HostConfig.newHostConfig(),
                id ->
                        engine.commands()
                                .copyArchiveToContainerCmd(id)
                                .withTarInputStream(new ByteArrayInputStream(archive.toByteArray()))
                                .withRemotePath(folder)
                                .exec());
    }

    /**
     * @param preparation gets the container's ID before the start
     */
    private Shell.Answer run(List<String> command, HostConfig host, Consumer<String> preparation)
            throws IOException {
        try {
            String id = create(command, host);
            try {
                preparation.accept(id);
                engine.commands().startContainerCmd(id).exec();
                int status =
                        engine.streams()
                                .waitContainerCmd(id)
                                .start()
                                .awaitStatusCode(PATIENCE_SECONDS, TimeUnit.SECONDS);
                return new Shell.Answer(status, output(id));
            } finally {
                engine.commands().removeContainerCmd(id).withForce(true).exec();
            }
        } catch (RuntimeException e) {
            throw new IOException(Engine.rootMessage(e), e);
        }
    }

    /** Creates a container, and returns its ID. */
    String create(List<String> command, HostConfig host, Volume... anonymous) {
        return engine.commands()
                .createContainerCmd(image)
                .withLabels(labels)
                .withEntrypoint(command)
                .withCmd(List.of())
                .withVolumes(anonymous)
                .withHostConfig(
                        host.withNetworkMode("none")
                                .withCapDrop(Capability.ALL)
                                .withSecurityOpts(List.of("no-new-privileges"))
                                .withLogConfig(
                                        new LogConfig(LogConfig.LoggingType.JSON_FILE, Map.of())))
                .exec()
                .getId();
    }

    private String output(String id) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try {
            var _ =
                    engine.streams()
                            .logContainerCmd(id)
                            .withStdOut(true)
                            .withStdErr(true)
                            .exec(
                                    new ResultCallback.Adapter<Frame>() {
                                        @Override
                                        public void onNext(Frame frame) {
                                            output.writeBytes(frame.getPayload());
                                        }
                                    })
                            .awaitCompletion(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return output.toString(StandardCharsets.UTF_8);
    }
}
