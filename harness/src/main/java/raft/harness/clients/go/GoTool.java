package raft.harness.clients.go;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileTools;
import raft.harness.support.os.UserHome;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the command {@code go} in a folder of the user, so that it changes nothing there. */
public final class GoTool {
    private static final String REMEDY = "install Go 1.22 or later from https://go.dev/dl";

    /** Go's installer uses this folder, but sudo leaves it out of PATH. */
    private static final String USUAL_FOLDER = "/usr/local/go/bin";

    private static final int MINOR_MIN = 18;

    /** From this version on, Go fetches the version that a module asks for, or refuses to build. */
    private static final int MINOR_OF_TOOLCHAINS = 21;

    /** From this version on, each turn of a loop has its own variables. */
    private static final int MINOR_OF_LOOP_VARIABLES = 22;

    private static final Pattern VERSION =
            Pattern.compile("(?m)^\\s*(?:go version )?go *1\\.(\\d{1,4})");

    /** The command has failed. The message is what it printed. */
    public static final class FailedException extends IOException {
        private static final long serialVersionUID = 1;

        FailedException(String output) {
            super(output);
        }
    }

    private final Path program;
    private final Path folder;
    private final Path errors;

    /** The variables that turn modules on or off. */
    private final Map<String, String> modules;

    /**
     * @param searchPath the folders in which the command may be
     * @param scratch a folder of the lab
     * @param goPath the value of GOPATH for code without a module; null for code in a module
     * @throws IOException with one sentence, if no fitting Go is installed
     */
    public GoTool(String searchPath, Path folder, Path scratch, @Nullable String goPath)
            throws IOException {
        this.folder = folder;
        this.errors = scratch.resolve("errors");
        this.program =
                FileTools.program("go", searchPath)
                        .orElseThrow(() ->
                                new IOException(
                                        "the lab builds your code with Go, but 'go' is not"
                                                + " in PATH; "
                                                + REMEDY))
                        .toAbsolutePath();
        this.modules =
                goPath == null
                        ? Map.of("GO111MODULE", "on")
                        : Map.of("GO111MODULE", "off", "GOPATH", goPath);
        Path module = goPath == null ? moduleFile(folder) : null;
        requireVersion(
                module == null ? 0 : minor(Files.readString(module, StandardCharsets.ISO_8859_1)));
    }

    /** Returns the go.mod in or above a folder, or null. */
    public static @Nullable Path moduleFile(Path folder) {
        for (Path above = folder; above != null; above = above.getParent()) {
            if (Files.isRegularFile(above.resolve("go.mod"))) {
                return above.resolve("go.mod");
            }
        }
        return null;
    }

    public static String usualSearchPath() {
        return System.getenv().getOrDefault("PATH", "") + File.pathSeparator + USUAL_FOLDER;
    }

    /** An older Go would compile the user's loops with another meaning, and so add races. */
    private void requireVersion(int ofModule) throws IOException {
        int installed = minor(run("version"));
        if (installed > 0
                && (installed < MINOR_MIN
                        || (installed < MINOR_OF_TOOLCHAINS
                                && ofModule >= MINOR_OF_LOOP_VARIABLES))) {
            throw new IOException(
                    "your code needs Go 1.%d, but %s is Go 1.%d; %s, and put it first in PATH"
                            .formatted(Math.max(MINOR_MIN, ofModule), program, installed, REMEDY));
        }
    }

    private static int minor(String text) {
        Matcher version = VERSION.matcher(text);
        return version.find() ? Integer.parseInt(version.group(1)) : 0;
    }

    /** Returns the standard output. */
    public String run(String... arguments) throws IOException {
        return runFor(null, arguments);
    }

    /**
     * Builds a package or a file into a program.
     *
     * @param processor Go's name for the processor of a Linux machine, or null for this machine
     */
    public void build(Overlay overlay, String source, @Nullable String processor, Path output)
            throws IOException {
        var _ = runFor(processor, "build", "-overlay=" + overlay.write(), "-o=" + output, source);
        // Under sudo, the program runs as another user.
        Files.setPosixFilePermissions(output, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private String runFor(@Nullable String processor, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectError(errors.toFile());
        Map<String, String> environment = builder.environment();
        environment.putAll(modules);
        // This also replaces a -mod=mod of the user, with which Go would rewrite go.mod.
        environment.put("GOFLAGS", "-buildvcs=false " + BuildConstraints.ofUser().flag());
        environment.put("CGO_ENABLED", "0");
        environment.put("PWD", folder.toString());
        environment.keySet().removeAll(List.of("GOOS", "GOARCH"));
        if (processor != null) {
            environment.putAll(Map.of("GOOS", "linux", "GOARCH", processor));
        }
        if (environment.containsKey("SUDO_UID")) {
            // Files of root would break the user's caches.
            environment.keySet().removeAll(List.of("HOME", "XDG_CACHE_HOME", "GOCACHE"));
        }
        environment.put("HOME", UserHome.folder(environment).toString());
        Process go = builder.start();
        try {
            go.getOutputStream().close();
            String output = new String(go.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (go.waitFor() != 0) {
                throw new FailedException(
                        new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).strip());
            }
            return output;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while Go was running", e);
        } finally {
            go.destroyForcibly();
        }
    }
}
