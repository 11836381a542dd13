package raft.harness.clients.go;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.UserHome;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compiles a client in Go. The kit becomes a package of the user's module, so the client can import
 * both the kit and the store's own packages.
 */
public final class GoClient {
    private static final Pattern KIT_IMPORT =
            Pattern.compile(
                    "(\\bimport\\s*+(?:\\([^\\x00]*?\\s|\\()??(?:[\\w.]+\\s+)?)\"raftlab\"");
    private static final Pattern MODULE = Pattern.compile("(?m)^\\s*module\\s+\"?([^\\s\"]+)");
    private static final String KIT_PACKAGE = "raftlab_kit";

    private GoClient() {}

    public static boolean importsKit(Path source) throws IOException {
        return KIT_IMPORT.matcher(read(source)).find();
    }

    /** Returns the program that {@link #compile} writes. */
    public static Path program(Path scratch) {
        return scratch.resolve("raftlab-client");
    }

    /**
     * @param place where Go sees the client, which decides its module and its version of Go
     * @param kits the folder kit of the lab
     * @param processor Go's name for the processor of a Linux machine, or null for this machine
     * @throws IOException for the user, with the compiler's own words
     */
    public static void compile(
            Path client, Path place, Path kits, @Nullable String processor, Path scratch)
            throws IOException {
        Path source = place.resolveSibling("").toRealPath().resolve(place.getFileName());
        Path folder = source.resolveSibling("");
        Path module = "off".equals(System.getenv("GO111MODULE")) ? null : GoTool.moduleFile(folder);
        Overlay overlay = new Overlay(scratch);
        Path kit = kits.resolve("go/raftlab.go");
        if (module == null) {
            overlay.put(source, read(client));
            overlay.put(kits.resolve("src/raftlab/raftlab.go"), read(kit));
        } else {
            overlay.put(module.resolveSibling(KIT_PACKAGE).resolve("raftlab.go"), read(kit));
            String path = Matcher.quoteReplacement(name(module) + "/" + KIT_PACKAGE);
            overlay.put(
                    source, KIT_IMPORT.matcher(read(client)).replaceFirst("$1\"" + path + "\""));
        }
        try {
            var go =
                    new GoTool(
                            GoTool.usualSearchPath(),
                            folder,
                            scratch,
                            module == null ? goPath(kits) : null);
            go.build(overlay, source.toString(), processor, program(scratch));
        } catch (GoTool.FailedException e) {
            throw new IOException(
                    "Go cannot build the client:\n"
                            + overlay.withOriginalPaths(String.valueOf(e.getMessage())),
                    e);
        }
    }

    private static String name(Path module) throws IOException {
        Matcher name = MODULE.matcher(read(module));
        if (!name.find()) {
            throw new IOException(module + " names no module; add a line such as 'module store'");
        }
        return name.group(1);
    }

    private static String goPath(Path kits) {
        String usual = UserHome.folder(System.getenv()).resolve("go").toString();
        return kits + File.pathSeparator + System.getenv().getOrDefault("GOPATH", usual);
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
