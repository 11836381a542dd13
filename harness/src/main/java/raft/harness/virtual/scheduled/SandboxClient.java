package raft.harness.virtual.scheduled;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Program;
import raft.harness.clients.program.PythonImports;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.ContainerSpec.Mount;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.Sandbox;
import raft.harness.real.docker.engine.UnpackedImages;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The files and variables of the clients' host in a sandbox.
 *
 * <p>A client in Go, or in Python without packages, gets an image of the lab. It is then the same
 * on every machine. Any other client gets the programs of this machine, if the engine can run them.
 * So does a client that needs a newer Python than the image has.
 */
public final class SandboxClient {
    /** For a system whose driver is a part of the lab. */
    public static final SandboxClient NONE =
            new SandboxClient(ContainerSpec.EMPTY, List.of(), List.of(), _ -> false);

    private static final Pattern PYTHON = Pattern.compile("python[0-9.]*");

    /** The kits read this variable. */
    private static final String HEADERS = "RAFT_HTTP_HEADERS";

    private static final String NO_MACHINE =
            ", and the Docker daemon's Linux cannot run the programs of this machine";

    /** Compiles a client in Go for the engine's Linux, and returns the program's path. */
    @FunctionalInterface
    public interface GoCompiler {
        Path compile() throws IOException;
    }

    private final ContainerSpec container;
    private final List<String> onMachine;
    private final List<String> inside;
    private final Predicate<String> inherits;

    /**
     * @param onMachine the words that start the client on this machine
     * @param inside those that start it in the sandbox
     * @param inherits which variables of the lab it gets
     */
    private SandboxClient(
            ContainerSpec container,
            List<String> onMachine,
            List<String> inside,
            Predicate<String> inherits) {
        this.container = container;
        this.onMachine = onMachine;
        this.inside = inside;
        this.inherits = inherits;
    }

    /**
     * Returns why a client cannot run in a sandbox, or "".
     *
     * @param leader the value of {@code --leader}, or null
     */
    public static String obstacle(Program client, boolean isGo, @Nullable String leader)
            throws IOException {
        String need = needOfMachine(client, isGo, leader);
        return need.isEmpty() || canUseMachine() ? "" : need + NO_MACHINE;
    }

    private static boolean canUseMachine() throws IOException {
        try (Engine engine = Engine.connect()) {
            return engine.sharesKernel() && engine.runsProgramsOfThisMachine();
        }
    }

    /**
     * Returns whether a client must get this machine's Python instead of the image's.
     *
     * @throws IOException if it can run with neither
     */
    private static boolean needsOwnPython(List<String> words, Consumer<String> progress)
            throws IOException {
        var client = new PythonImports(Path.of(words.get(indexOfPythonScript(words))));
        PythonImage.Misfit misfit = PythonImage.misfit(client, progress);
        if (misfit == null) {
            return false;
        }
        if (canUseMachine()) {
            progress.accept("the client gets this machine's Python, because it " + misfit.words());
            return true;
        }
        if (misfit.isCertain()) {
            throw new IOException(
                    "virtual time does not work here, because the client "
                            + misfit.words()
                            + NO_MACHINE
                            + "; rewrite that line, or use --no-virtual-time");
        }
        progress.accept("the client may fail in virtual time, because it " + misfit.words());
        return false;
    }

    /** Returns why no image of the lab suffices, or "". */
    private static String needOfMachine(Program client, boolean isGo, @Nullable String leader)
            throws IOException {
        if (leader != null && !leader.matches("(?s)\\s*http://.*")) {
            return "--leader is a command";
        }
        if (isGo) {
            return "";
        }
        int script = indexOfPythonScript(client.command());
        if (script < 0) {
            return "the client is neither in Python nor in Go";
        }
        String need = new PythonImports(Path.of(client.command().get(script))).need();
        return need.isEmpty() ? "" : "the client " + need;
    }

    /** Returns -1 for any other program. */
    private static int indexOfPythonScript(List<String> words) throws IOException {
        Path first = Path.of(words.getFirst());
        if (PYTHON.matcher(String.valueOf(first.getFileName())).matches()) {
            int at =
                    Iterables.indexOf(
                                    words.subList(1, words.size()),
                                    word -> !word.matches("-[uBOsE]+"))
                            + 1;
            return at > 0
                            && words.get(at).startsWith("/")
                            && Files.isRegularFile(Path.of(words.get(at)))
                    ? at
                    : -1;
        }
        try (InputStream file = Files.newInputStream(first)) {
            return new String(file.readNBytes(200), StandardCharsets.ISO_8859_1)
                            .matches("(?s)#![^\\n]*\\bpython.*")
                    ? 0
                    : -1;
        }
    }

    /**
     * Builds and unpacks what a client needs. It must have no {@link #obstacle}.
     *
     * @param go null unless the lab compiles the client from Go
     * @param kits the folder kit of the lab
     */
    public static SandboxClient of(
            Program client,
            @Nullable GoCompiler go,
            @Nullable String leader,
            Path kits,
            Consumer<String> progress)
            throws IOException {
        if (!needOfMachine(client, go != null, leader).isEmpty()
                || (go == null && needsOwnPython(client.command(), progress))) {
            return new SandboxClient(
                    MachineFiles.of(client, leader), List.of(), List.of(), _ -> true);
        }
        List<String> words = client.compiled().isEmpty() ? client.command() : client.compiled();
        List<Mount> mounts = new ArrayList<>();
        List<String> inside = new ArrayList<>();
        int at = go == null ? indexOfPythonScript(words) : 0;
        Path program = go == null ? Path.of(words.get(at)).toRealPath() : go.compile();
        if (go == null) {
            inside.add("python3");
            inside.addAll(words.subList(Math.min(1, at), at));
            mounts.add(new Mount(Mount.Kind.READ_ONLY, "/kit", kits.toRealPath().toString()));
        }
        mounts.add(new Mount(Mount.Kind.LAYER, "/client", program.resolveSibling("").toString()));
        inside.add("/client/" + program.getFileName());
        for (String word : words.subList(at + 1, words.size())) {
            boolean isFile = word.matches("/[^\\x00]*") && Files.isRegularFile(Path.of(word));
            inside.add(
                    isFile
                            ? "/arguments/" + inside.size() + "/" + Path.of(word).getFileName()
                            : word);
            if (isFile) {
                mounts.add(new Mount(Mount.Kind.READ_ONLY, inside.getLast(), word));
            }
        }
        Path working = Path.of("").toAbsolutePath();
        if (Sandbox.whyNotGiven(working).isEmpty()) {
            mounts.add(new Mount(Mount.Kind.LAYER, "/work", working.toString()));
        }
        ImageSource image =
                go == null ? PythonImage.source() : new ImageSource.Named(Images.base(progress));
        ContainerSpec container =
                UnpackedImages.of(image, progress)
                        .withCommand(List.of(), "/work")
                        .withMounts(mounts)
                        .withEnvironment(
                                Map.of(
                                        "LANG",
                                        "C.UTF-8",
                                        "PYTHONPATH",
                                        "/kit",
                                        "PYTHONDONTWRITEBYTECODE",
                                        "1"));
        String source = go == null ? new PythonImports(program).source() : sourceOfGo(client);
        // Other variables differ between machines, and would move the client's memory.
        return new SandboxClient(
                container,
                client.launched(),
                inside,
                name ->
                        name.equals(HEADERS)
                                || (source.matches(
                                                "(?s).*[\"'`]" + Pattern.quote(name) + "[\"'`].*")
                                        && !Variables.SAVED.matcher(name).matches()
                                        && !container.environment().containsKey(name)));
    }

    private static String sourceOfGo(Program client) throws IOException {
        String file =
                client.command().stream()
                        .filter(word -> word.endsWith(".go"))
                        .findFirst()
                        .orElse(null);
        return file == null ? "" : Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    }

    public ContainerSpec container() {
        return container;
    }

    /**
     * Returns the container that runs a command of this machine: the client, or the question for
     * the leader.
     */
    ContainerSpec running(ProcessBuilder command) {
        Map<String, String> variables =
                Maps.filterEntries(
                        Variables.steady(command.environment()),
                        one ->
                                !one.getValue().equals(System.getenv(one.getKey()))
                                        || inherits.test(one.getKey()));
        List<String> words = command.command().equals(onMachine) ? inside : command.command();
        return container
                .withCommand(MachineFiles.withFixedNames(words, container), container.folder())
                .withEnvironment(variables);
    }
}
