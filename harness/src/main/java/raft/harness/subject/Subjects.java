package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.harness.cluster.Offer;
import raft.harness.run.PlantedBug;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Builds the subject that the options name, or says which options clash. */
public final class Subjects {
    private static final long DISK_MIN = 8L << 20;
    private static final long DISK_MAX = 1L << 30;
    private static final long LAYER_MAX = 1L << 40;

    /** Why a subject with {@link Subject#nodes} of its own takes no number of nodes. */
    public static final String FIXED_NODES =
            "with --compose, each service is a node; leave --nodes out";

    private Subjects() {}

    /**
     * Returns the subject. Our own node runs in Docker unless the choice says "sim".
     *
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    public static Subject of(Choice choice, Installation lab) {
        try {
            require(
                    choice.compose() != null || choice.services().isEmpty(),
                    "--services needs --compose FILE");
            require(
                    choice.run() != null || choice.workingFolder() == null,
                    "--workdir needs --run COMMAND");
            require(
                    choice.compose() != null || choice.run() != null || !choice.client().isGiven(),
                    "--client, --port and --leader need --compose FILE or --run COMMAND");
            boolean isLocal = choice.run() != null && choice.image() == null;
            String data = choice.nodes().data();
            require(
                    data == null
                            || ((choice.compose() != null || isLocal) && data.matches("/[^/].*")),
                    "--data needs --compose FILE or --run COMMAND without --image, and takes the"
                            + " full path of a folder in which the nodes keep files");
            require(
                    choice.nodes().files() == null || (!choice.isOwnNode() && choice.bin() == null),
                    "--files needs --run, --compose, --system or --image");
            if (choice.run() != null) {
                require(
                        choice.bin() == null
                                && choice.compose() == null
                                && choice.system() == null
                                && choice.bug() == null
                                && !choice.tls()
                                && (choice.cluster() == null
                                        || (choice.image() != null
                                                && choice.cluster().isInContainers())),
                        "--run starts your own nodes, so you cannot use it with --bin,"
                                + " --compose, --system, --bug, --cluster or --tls");
                require(
                        choice.diskBytes() == null
                                || (isLocal
                                        && choice.diskBytes() >= DISK_MIN
                                        && choice.diskBytes() <= LAYER_MAX),
                        "with --run, --disk-size must be between 8m and 1024g, and you cannot use"
                                + " it with --image");
                return new Command(choice, choice.run(), lab);
            }
            Subject composed =
                    choice.compose() == null ? null : new Composed(choice, choice.compose(), lab);
            check(choice);
            if (composed != null) {
                return composed;
            }
            if (choice.bin() != null) {
                return new Programs(choice, choice.bin());
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (choice.system() != null) {
            return new Store(choice, choice.system(), lab);
        }
        if (choice.image() != null) {
            return new Image(choice, choice.image());
        }
        return choice.isSimulation() ? new Simulated(choice, lab) : new OwnNode(choice, lab);
    }

    private static void check(Choice choice) {
        boolean simulated = choice.isSimulation();
        boolean ours = choice.system() == null && choice.compose() == null;
        boolean unchanged = choice.image() == null && choice.bug() == null;
        Long disk = choice.diskBytes();
        require(
                !simulated || (choice.image() == null && ours),
                "'sim' runs only the lab's own node; leave --cluster sim out");
        require(
                choice.compose() == null || (choice.system() == null && unchanged && disk == null),
                "--compose tests your services as they are, so you cannot use it with --system,"
                        + " --image, --bug or --disk-size");
        require(
                ours || unchanged,
                "--system chooses what to test, so you cannot use it with --image or --bug");
        require(
                !choice.nodes().isGiven() || (!simulated && choice.bin() == null),
                "--env, --startup, --log-failure and --no-self-test need containers, so you cannot"
                        + " use them with --bin or --cluster sim");
        require(
                choice.bin() == null
                        || (ours
                                && unchanged
                                && !choice.tls()
                                && disk == null
                                && choice.cluster() == null),
                "--bin starts your own program without Docker, so you cannot use it with --cluster,"
                        + " --system, --compose, --image, --bug, --tls or --disk-size");
        require(
                disk == null || (disk >= DISK_MIN && disk <= DISK_MAX),
                "--disk-size must be between 8m and 1g");
        require(
                disk == null || !simulated,
                "--disk-size needs containers; a simulated disk can fill up without this option");
        require(
                !choice.tls() || (ours && choice.image() == null && !simulated),
                "--tls needs the lab's own node in containers, so you cannot use it with --system,"
                        + " --compose, --image or --cluster sim");
        require(
                choice.bug() == null || choice.image() == null,
                "--bug changes the lab's own node, so you cannot use it with --image");
        var _ = plantedBug(choice, _ -> {});
    }

    private static void require(boolean holds, String words) {
        if (!holds) {
            throw new IllegalArgumentException(words);
        }
    }

    /** Returns the planted bug and announces it, or returns null. */
    static @Nullable PlantedBug plantedBug(Choice choice, Consumer<String> progress) {
        if (choice.bug() == null) {
            return null;
        }
        PlantedBug planted = PlantedBug.named(choice.bug());
        progress.accept("mutant " + planted.id() + ": " + planted.title());
        return planted;
    }

    /** Returns why our own node cannot run a workload, or "". */
    public static String whyNotOurNode(String workload) {
        Workloads.Spec spec = Workloads.parse(workload);
        if (spec.needs().contains(Workload.DELETE)) {
            return "the option deletes needs --run or --compose, and a client with the function"
                    + " 'delete'";
        }
        return spec.needs().contains(TxnStep.FUNCTION)
                ? "the lab's own node has no transactions; run "
                        + spec.name()
                        + " with --bin, --compose, --run or --system etcd"
                : "";
    }

    /** Returns why no client program can serve a workload, or "". */
    static String whyNoClient(String workload) {
        return Offer.ALL.fit(Workloads.parse(workload).make(1, 1, 1));
    }

    /** Returns which operation of a workload a system lacks, or "". */
    static String whyNot(String system, Predicate<String> serves, String workload) {
        return Workloads.parse(workload).needs().stream()
                .filter(f -> !serves.test(f))
                .findFirst()
                .map(f ->
                        "the system "
                                + system
                                + " has no "
                                + Offer.words(f)
                                + "; use --workload register"
                                + (f.equals("cas") ? ":cas=off" : ""))
                .orElse("");
    }
}
