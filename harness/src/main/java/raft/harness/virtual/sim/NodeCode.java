package raft.harness.virtual.sim;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ProgramFiles;
import raft.harness.plan.SimOptions;
import raft.harness.run.PlantedBug;
import raft.harness.run.StatusSamples;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The code of the node that a simulated cluster runs: our correct node, a variant of our node, or
 * the user's program. A variant has one source edit and is compiled in memory.
 *
 * <p>Each variant has its own class loader. It loads the node's classes and the harness packages
 * that use them, such as {@code sim.world}. The correct node's classes are not affected.
 */
public final class NodeCode {
    private static final String WORLD_PACKAGE = "raft.harness.virtual.sim.world.";
    private static final String WORLD = WORLD_PACKAGE + "SimCluster";

    /**
     * Packages that are loaded separately for each variant: the code under test, and the harness
     * packages that use its classes.
     */
    private static final List<String> OWN_PACKAGES =
            List.of(
                    "raft.base.",
                    "raft.client.",
                    "raft.core.",
                    "raft.kv.",
                    "raft.node.",
                    "raft.peer.",
                    "raft.storage.",
                    "raft.harness.clients.protocol.",
                    WORLD_PACKAGE);

    private final Function<SimOptions, SimulatedCluster> starter;
    private final @Nullable Recorder recorder;
    private final @Nullable Plant plant;
    private final @Nullable ProgramFiles program;

    /** Starts a cluster that writes its messages, changes and output into a run's folder. */
    @FunctionalInterface
    public interface Recorder {
        SimulatedCluster start(SimOptions options, Path folder) throws IOException;
    }

    /** The planted bug and the node's sources, so that another JVM can build the same variant. */
    public record Plant(PlantedBug bug, Path sourceRoot, BooleanSupplier isLoaded) {}

    private NodeCode(Function<SimOptions, SimulatedCluster> starter, @Nullable Plant plant) {
        this(starter, null, plant, null);
    }

    private NodeCode(
            Function<SimOptions, SimulatedCluster> starter,
            @Nullable Recorder recorder,
            @Nullable Plant plant,
            @Nullable ProgramFiles program) {
        this.recorder = recorder;
        this.starter = starter;
        this.plant = plant;
        this.program = program;
    }

    /** Returns the correct node. */
    public static NodeCode right() {
        return new NodeCode(starter(NodeCode.class.getClassLoader()), null);
    }

    /**
     * Returns the node with a planted bug.
     *
     * @param sourceRoot the node's sources, raft-node/src/main/java
     * @throws IOException if the edit does not match the source or does not compile
     */
    public static NodeCode planted(PlantedBug bug, Path sourceRoot) throws IOException {
        var loader = new VariantLoader(bug.compile(sourceRoot));
        return new NodeCode(starter(loader), new Plant(bug, sourceRoot, loader::hasLoadedTheEdit));
    }

    /**
     * Returns the code of the user's program.
     *
     * @param starter starts a cluster of such nodes
     */
    public static NodeCode of(
            ProgramFiles program,
            Function<SimOptions, SimulatedCluster> starter,
            Recorder recorder) {
        return new NodeCode(starter, recorder, null, program);
    }

    /** Returns whether another JVM can run the same node. */
    public boolean runsElsewhere() {
        return program == null;
    }

    /** Returns the user's program as it was before its first run; null for our own node. */
    public @Nullable ProgramFiles program() {
        return program;
    }

    /** Returns the planted bug; null if there is none. */
    public @Nullable Plant plant() {
        return plant;
    }

    /** Returns a copy whose cluster records what its nodes do. */
    public NodeCode recordingIn(Path folder) {
        return new NodeCode(options -> record(options, folder), recorder, plant, program);
    }

    private SimulatedCluster record(SimOptions options, Path folder) {
        try {
            SimulatedCluster cluster =
                    recorder == null ? start(options) : recorder.start(options, folder);
            if (recorder == null) {
                cluster.nodeLog(new NodeLogFiles(folder));
            }
            StatusSamples.begin(folder, cluster);
            return cluster;
        } catch (IOException e) {
            throw new UncheckedIOException("the temporary folder of a run cannot be written", e);
        }
    }

    /** Returns a copy that applies {@code wrapper} to each cluster that it starts. */
    public NodeCode around(UnaryOperator<SimulatedCluster> wrapper) {
        return new NodeCode(options -> wrapper.apply(start(options)), recorder, plant, program);
    }

    /**
     * Returns whether the simulator has loaded the class with the planted bug; true if there is no
     * bug. Call this after the first run, because classes are loaded when they are used.
     */
    public boolean isSimulated() {
        return plant == null || plant.isLoaded.getAsBoolean();
    }

    public SimulatedCluster start(SimOptions options) {
        return starter.apply(options);
    }

    private static Function<SimOptions, SimulatedCluster> starter(ClassLoader loader) {
        try {
            var constructor = loader.loadClass(WORLD).getConstructor(SimOptions.class);
            return options -> {
                try {
                    return (SimulatedCluster) constructor.newInstance(options);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("the simulated cluster did not start", e);
                }
            };
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the simulator is not on the class path", e);
        }
    }

    private static final class VariantLoader extends ClassLoader {
        private final Map<String, byte[]> edited;
        private volatile boolean loadedTheEdit;

        VariantLoader(Map<String, byte[]> edited) {
            super("variant", NodeCode.class.getClassLoader());
            this.edited = edited;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (OWN_PACKAGES.stream().noneMatch(name::startsWith)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded == null) {
                    byte[] bytes = bytes(name);
                    if (!name.startsWith("raft.harness.")) {
                        bytes = LoopGuarding.guarded(bytes);
                    }
                    loaded = defineClass(name, bytes, 0, bytes.length);
                }
                return loaded;
            }
        }

        boolean hasLoadedTheEdit() {
            return loadedTheEdit;
        }

        private byte[] bytes(String name) throws ClassNotFoundException {
            String resource = name.replace('.', '/') + ".class";
            byte[] own = edited.get(resource);
            if (own != null) {
                loadedTheEdit = true;
                return own;
            }
            try (InputStream in = getParent().getResourceAsStream(resource)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                return in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
