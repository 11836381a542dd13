package raft.harness.real.docker.engine;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TemporaryFiles;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The fault tools as programs of this machine, for nodes without containers. A release has them. A
 * clone builds them once, with this machine's compiler or else in Docker.
 */
public final class FaultTools {
    private static final List<String> PROGRAMS =
            List.of("dialer", "launcher", "packets", "powercut", "relay", "tap");
    private static final long BUILD_SECONDS = 120;

    private static @Nullable Tool<Path> found;
    private static @Nullable Tool<Path> foundWithScheduler;

    private FaultTools() {}

    /** Returns the folder with the programs of harness/native. */
    public static synchronized Tool<Path> find(Consumer<String> progress) {
        found = found == null ? look("this fault", "launcher", progress) : found;
        return found;
    }

    /**
     * Like {@link #find}, but the folder must have the scheduler, which may fail to compile alone.
     */
    public static synchronized Tool<Path> findWithScheduler(Consumer<String> progress) {
        if (foundWithScheduler == null) {
            foundWithScheduler = look("--virtual-time", "scheduler", progress);
        }
        return foundWithScheduler;
    }

    /** Returns whether the scheduler exists for this kind of machine. */
    public static boolean hasScheduler() {
        return System.getProperty("os.name").equals("Linux")
                && List.of("amd64", "aarch64").contains(System.getProperty("os.arch"));
    }

    private static Tool<Path> look(String user, String program, Consumer<String> progress) {
        if (!System.getProperty("os.name").equals("Linux")) {
            return Tool.missing("without containers, " + user + " needs Linux");
        }
        try {
            Path project = ProjectFolder.find();
            Path released = FaultSources.folder(project).resolve("lib");
            Path cached = ProjectFolder.cache().resolve("faults-" + FaultSources.version(project));
            if (Files.exists(project.resolve("COMMIT"))
                    && Files.isExecutable(released.resolve(program))) {
                return Tool.of(released);
            }
            if (!Files.exists(cached.resolve(program))) {
                build(project, cached, program, progress);
            }
            return Tool.of(cached);
        } catch (IOException e) {
            return Tool.missing(
                    user + " needs a small program, which the lab builds once: " + e.getMessage());
        }
    }

    private static void build(Path project, Path folder, String program, Consumer<String> progress)
            throws IOException {
        Path fresh = TemporaryFiles.folder(ProjectFolder.cache(), "link.");
        try {
            compileOrCopy(project, fresh, program, progress);
            if (Files.isDirectory(folder)) {
                Files.move(
                        fresh.resolve(program),
                        folder.resolve(program),
                        StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            // Another run may have been faster.
            if (!Files.exists(folder.resolve(program))) {
                throw e;
            }
        } finally {
            FileTools.deleteTree(fresh);
        }
    }

    private static void compileOrCopy(
            Path project, Path into, String program, Consumer<String> progress) throws IOException {
        String problem = compile(project, into, program);
        if (problem.isEmpty()) {
            return;
        }
        try {
            copyFromImage(into, progress);
        } catch (IOException e) {
            throw new IOException(problem + ". Docker failed too (" + e.getMessage() + ")", e);
        }
    }

    /** Returns why the script 'make' has not built this program, or "". */
    static String compile(Path project, Path into, String program) throws IOException {
        Path log = into.resolve("make.log");
        Process make =
                new ProcessBuilder(
                                "sh",
                                FaultSources.folder(project).resolve("make").toString(),
                                into.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            if (!make.waitFor(BUILD_SECONDS, TimeUnit.SECONDS)) {
                return "the compiler did not finish within " + BUILD_SECONDS + " s";
            }
            if (make.exitValue() == 0 && Files.exists(into.resolve(program))) {
                return "";
            }
            String said = new String(Files.readAllBytes(log), StandardCharsets.UTF_8).strip();
            return said.isEmpty()
                    ? "the compiler wrote no '" + program + "' in " + into.getParent()
                    : said.lines().toList().getLast();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            List<ProcessHandle> compilers = make.descendants().toList();
            make.destroyForcibly();
            compilers.forEach(ProcessHandle::destroyForcibly);
            Files.deleteIfExists(log);
        }
    }

    private static void copyFromImage(Path into, Consumer<String> progress) throws IOException {
        try (Engine engine = Engine.connect()) {
            if (!engine.runsProgramsOfThisMachine()) {
                throw new IOException("the Docker daemon's machine has another architecture");
            }
            Errands errands =
                    new Errands(
                            engine,
                            Images.tools(engine, progress),
                            Owner.here("tools-" + ProcessHandle.current().pid()).labels());
            for (String program :
                    Iterables.concat(PROGRAMS, hasScheduler() ? List.of("scheduler") : List.of())) {
                Shell.Answer encoded =
                        errands.run(List.of("base64", "/opt/faults/lib/" + program), Map.of());
                if (!encoded.ok()) {
                    throw new IOException(encoded.output().strip());
                }
                Files.setPosixFilePermissions(
                        Files.write(
                                into.resolve(program),
                                Base64.getMimeDecoder().decode(encoded.output())),
                        PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
    }
}
