package raft.harness.real.mit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.go.BuildConstraints;
import raft.harness.clients.go.GoClient;
import raft.harness.clients.go.GoFile;
import raft.harness.clients.go.GoTool;
import raft.harness.clients.go.Overlay;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compiles a {@link MitSolution} into a node and a client, without a change to the user's files.
 *
 * <p>An {@link Overlay} replaces the course's RPC with that of kit/mit, makes its persister
 * durable, and hides the course's test harness, except the declarations that the solution uses. It
 * also puts a yield before each lock of the user's code, on the same line, so that all line numbers
 * stay right.
 */
@SuppressWarnings("InlineFormatString") // The generated files of Go stand together.
public final class MitBuild {
    /** The port for clients. Each node has its own address. */
    public static final String PORT = "8000";

    /** The course demands a leader within 5 s. */
    private static final long STARTUP_MILLIS = 10_000;

    /** Each container first copies the project. */
    private static final long STARTUP_MILLIS_IN_CONTAINERS = 30_000;

    private static final String NODE = "raftlab-node";

    private static final Pattern PACKAGE = Pattern.compile("\\bpackage\\s+(\\w+)");
    private static final Pattern RPC_IMPORT = Pattern.compile("\"((?:[^\"\\s]+/)?labrpc)\"");
    private static final Pattern TESTER_IMPORT = Pattern.compile("\"((?:[^\"\\s]+/)?tester1)\"");
    private static final Pattern LOCK =
            Pattern.compile("(?m)^[ \\t]*+(?=[\\w.]+\\.R?Lock\\(\\)[ \\t]*+(?://|;|$))");

    private static final String IN_PERSISTER = MitSolution.PERSISTER.pattern() + "\\s*\\{[^}]*?\\b";
    private static final Pattern PERSISTER_LOCK =
            Pattern.compile("(" + IN_PERSISTER + "mu\\s+)sync\\.(?:RW)?Mutex");

    private static final String GLUE =
            """
            package %s

            import raftlabRPC "%s"

            func raftlabYield() { raftlabRPC.Yield() }
            """;

    private static final String DISK =
            """
            package %s

            import raftlabRPC "%s"

            type raftlabDiskLock = raftlabRPC.DiskLock

            func (ps *Persister) RaftlabOpen(folder string) error { return ps.mu.Open(folder, &ps.%s, &ps.%s) }
            """;

    private static final String MAIN =
            """
            package main

            import labrpc "%s"
            import raft "%s"

            func main() { labrpc.Serve(raft.Make) }
            """;

    private final MitSolution solution;
    private final Path kit;
    private final Path scratch;
    private final boolean isForContainers;
    private boolean isBuilt;

    /**
     * @param kit the folder kit/mit of the lab
     */
    public MitBuild(MitSolution solution, Path kit, boolean isForContainers) throws IOException {
        this.isForContainers = isForContainers;
        this.solution = solution;
        this.kit = kit;
        // On a Mac, an engine may see only the home folder.
        this.scratch =
                isForContainers
                        ? FileTools.temporaryFolder(ProjectFolder.cache(), "mit.")
                        : FileTools.temporaryFolder("raft-mit");
    }

    /** Returns the temporary folder with the node and the client. */
    public Path folder() {
        return scratch;
    }

    public long startupMillis() {
        return isForContainers ? STARTUP_MILLIS_IN_CONTAINERS : STARTUP_MILLIS;
    }

    public MitSolution solution() {
        return solution;
    }

    /** Returns a command of {@code --run} with the node's command for its placeholder. */
    public String expand(String command) {
        String node =
                ShellWords.quoted(scratch.resolve(NODE).toString())
                        + " -index {index} -hosts {all:{host}} -port {port} -data {data}"
                        + " -snapshots="
                        + solution.takesSnapshots()
                        + " -ask-to-install="
                        + solution.asksBeforeInstalling();
        return MitSolution.PLACEHOLDER.matcher(command).replaceAll(Matcher.quoteReplacement(node));
    }

    /** Returns the path of the client. It exists after {@link #run}. */
    public Path client() {
        return GoClient.program(scratch);
    }

    /**
     * Builds both programs, unless this object has done so.
     *
     * @throws IOException for the user, with the compiler's own words
     */
    public synchronized void run() throws IOException {
        if (isBuilt) {
            return;
        }
        String rpc = solution.first(RPC_IMPORT);
        if (rpc == null) {
            throw new IOException(
                    solution.folder()
                            + " does not import labrpc; use the course's package for RPC");
        }
        Overlay overlay = new Overlay(scratch);
        try {
            GoTool go =
                    new GoTool(GoTool.usualSearchPath(), solution.folder(), scratch, goPath(rpc));
            adaptSolution(overlay, rpc);
            Path rpcFolder = Path.of(find(go, rpc, "Dir"));
            overlay.replace(rpcFolder, kit.resolve("labrpc"));
            replacePersister(go, overlay, rpc);
            borrow(go, overlay, rpc, rpcFolder);
            addNode(go, overlay, rpc);
            go.build(overlay, "./" + NODE, processor(), scratch.resolve(NODE));
        } catch (GoTool.FailedException e) {
            throw new IOException(
                    "Go cannot build your Raft:\n"
                            + overlay.withOriginalPaths(String.valueOf(e.getMessage())),
                    e);
        }
        compileClient(null, scratch);
        isBuilt = true;
    }

    /** Builds the client for the engine's Linux, and returns its path. */
    public synchronized Path clientForContainers() throws IOException {
        Path folder = Files.createDirectories(scratch.resolve("linux"));
        compileClient(processor(), folder);
        return GoClient.program(folder);
    }

    private void compileClient(@Nullable String processor, Path folder) throws IOException {
        GoClient.compile(
                kit.resolve("client/main.go"),
                solution.folder().resolve("raftlab_client.go"),
                kit.resolveSibling(""),
                processor,
                folder);
    }

    /** Returns the processor of the containers, or null for nodes on this machine. */
    private @Nullable String processor() throws IOException {
        if (!isForContainers) {
            return null;
        }
        try (Engine engine = Engine.connect()) {
            return engine.architecture();
        }
    }

    /** Labs before 2021 have no go.mod. Returns null for the others. */
    private @Nullable String goPath(String rpc) {
        if (rpc.startsWith(".")) {
            return scratch.toString(); // Go forbids relative imports inside GOPATH.
        }
        return GoTool.moduleFile(solution.folder()) == null
                ? solution.folder().resolve("../..").normalize().toString()
                : null;
    }

    private void replacePersister(GoTool go, Overlay overlay, String rpc) throws IOException {
        String tester = solution.first(TESTER_IMPORT);
        Path folder = tester == null ? solution.folder() : Path.of(find(go, tester, "Dir"));
        if (tester != null) {
            overlay.replace(folder, kit.resolve("tester"));
        }
        makeDurable(overlay, folder, rpc);
    }

    /** Adds the declarations that the solution takes from its tests and from the hidden files. */
    private void borrow(GoTool go, Overlay overlay, String rpc, Path rpcFolder) throws IOException {
        List<String> command = new ArrayList<>(List.of("run"));
        GoFile.in(kit.resolve("borrow")).forEach(file -> command.add(file.path().toString()));
        command.addAll(
                List.of(
                        "-overlay=" + overlay.write(),
                        BuildConstraints.ofUser().flag(),
                        "-rpc=" + rpc,
                        "-rpc-folder=" + rpcFolder));
        JsonNode files = JsonMapper.shared().readTree(go.run(command.toArray(String[]::new)));
        for (Map.Entry<String, JsonNode> file : files.properties()) {
            byte[] text = file.getValue().asString().getBytes(UTF_8);
            overlay.put(Path.of(file.getKey()), new String(text, ISO_8859_1));
        }
    }

    /** Keeps the course's persister, with all that the user has added, and gives it our lock. */
    private void makeDurable(Overlay overlay, Path folder, String rpc) throws IOException {
        GoFile file =
                GoFile.in(folder).stream()
                        .filter(one -> one.has(PERSISTER_LOCK))
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException(
                                        folder
                                                + " has no Persister with the course's"
                                                + " field 'mu sync.Mutex'; restore the"
                                                + " course's persister.go"));
        String text = folder.equals(solution.folder()) ? withYields(file) : file.text();
        overlay.put(
                file.path(),
                PERSISTER_LOCK.matcher(text).replaceFirst("$1raftlabDiskLock")
                        + "\nvar _ sync.Mutex\n");
        overlay.put(
                folder.resolve("raftlab_disk.go"),
                DISK.formatted(
                        file.first(PACKAGE),
                        rpc,
                        field(file, "raft_?state"),
                        field(file, "snap(?:shot)?")));
    }

    /** Returns the user's spelling of a field. A guess could leave the true field unsaved. */
    private static String field(GoFile persister, String spellings) throws IOException {
        String name = persister.first(Pattern.compile(IN_PERSISTER + "((?i)" + spellings + ")\\b"));
        if (name == null) {
            throw new IOException(
                    persister.path()
                            + " lacks the course's field 'raftstate' or 'snapshot'; restore the"
                            + " course's persister.go");
        }
        return name;
    }

    private static String withYields(GoFile file) {
        return LOCK.matcher(file.text()).replaceAll("$0raftlabYield(); ");
    }

    /** Returns a field of a package. Its imports need not be there. */
    private static String find(GoTool go, String importPath, String field) throws IOException {
        return go.run("list", "-find", "-f={{." + field + "}}", importPath).strip();
    }

    private String packageName() {
        return Objects.requireNonNullElse(solution.first(PACKAGE), "raft");
    }

    private void adaptSolution(Overlay overlay, String rpc) throws IOException {
        solution.harness().forEach(file -> overlay.hide(file.path()));
        for (GoFile file : solution.own()) {
            if (file.has(LOCK)) {
                overlay.put(file.path(), withYields(file));
            }
        }
        overlay.put(
                solution.folder().resolve("raftlab_glue.go"), GLUE.formatted(packageName(), rpc));
    }

    private void addNode(GoTool go, Overlay overlay, String rpc) throws IOException {
        boolean isRelative = rpc.startsWith(".");
        overlay.put(
                solution.folder().resolve(NODE).resolve("raftlab_main.go"),
                isRelative
                        ? MAIN.formatted("../" + rpc, "..")
                        : MAIN.formatted(rpc, find(go, ".", "ImportPath")));
    }
}
