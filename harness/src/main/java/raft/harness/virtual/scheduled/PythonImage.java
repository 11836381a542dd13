package raft.harness.virtual.scheduled;

import com.google.common.io.Resources;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.PythonImports;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.Errands;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.host.Shell;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** The lab's image for clients in Python. A client may have been written for a newer Python. */
final class PythonImage {
    /** Exit statuses of fits.py. */
    private static final int DOES_NOT_COMPILE = 3;

    private static final int LACKS_A_NAME = 4;

    /** An empty folder of the image. */
    private static final String FOLDER = "/mnt";

    /**
     * Why the image's Python cannot run a client.
     *
     * @param words what the client does, such as "uses itertools.batched, which Python 3.11 lacks"
     * @param isCertain false if the client may never reach that line
     */
    record Misfit(String words, boolean isCertain) {}

    private PythonImage() {}

    static ImageSource source() throws EngineException {
        return new ImageSource.Folder(
                "raftlab/python", ProjectFolder.find().resolve("docker/python"));
    }

    /** Lets the image's Python read a client. Returns null if it finds nothing wrong. */
    static @Nullable Misfit misfit(PythonImports client, Consumer<String> progress)
            throws IOException {
        String script =
                Resources.toString(
                        Resources.getResource(PythonImage.class, "fits.py"),
                        StandardCharsets.UTF_8);
        Shell.Answer answer =
                Engine.with(engine ->
                        Errands.outsideRuns(
                                        engine, Images.ensure(engine, source(), progress).node())
                                .runOnCopies(
                                        List.of(
                                                "python3", "-I", "-W", "ignore", "-c", script,
                                                FOLDER),
                                        client.files(),
                                        FOLDER));
        return answer.status() == DOES_NOT_COMPILE || answer.status() == LACKS_A_NAME
                ? new Misfit(answer.output().strip(), answer.status() == DOES_NOT_COMPILE)
                : null;
    }
}
