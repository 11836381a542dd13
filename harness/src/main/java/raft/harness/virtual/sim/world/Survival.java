package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Recovered;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.storage.CorruptLogException;
import raft.storage.Wal;

import java.io.IOException;

/**
 * Checks whether a node would recover its durable term, vote and entries if it crashed at this
 * moment. The check opens a copy of the node's disk, so the node itself continues.
 *
 * <p>Random crashes are not enough. If a node deletes a file too early, its data is at risk only
 * for a moment. A random crash would hardly ever hit that moment.
 */
final class Survival {
    /**
     * The n-th call of {@link #perhapsLook} runs the check with a probability of about {@code
     * CHECKED_OFTEN / n}.
     */
    private static final int CHECKED_OFTEN = 12;

    private final SimCluster world;
    private final SimNode node;
    private long occasionCount;
    private long draws;

    Survival(SimCluster world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    /** Runs the check at random, for events that are too frequent to check every time. */
    void perhapsLook(SimNode.Life life) {
        long draw = draw();
        occasionCount++;
        if (Keyed.below(draw, (int) Math.max(1, occasionCount / CHECKED_OFTEN)) == 0) {
            look(life);
        }
    }

    private long draw() {
        return Keyed.key(world.options.seed(), Purpose.SURVIVAL, node.number, 0, ++draws);
    }

    void look(SimNode.Life life) {
        if (node.disk.isFaulty() || !world.watch.holds()) {
            return;
        }
        long draw = draw();
        SimDisk disk = node.disk.copy();
        String end = "its process was killed";
        if (Keyed.below(draw, 3) > 0) {
            disk.losePower(Keyed.part(draw, 1));
            end = "its power was lost";
        }
        String why = objection(life, disk);
        if (why != null) {
            world.watch.brokenBy(
                    Rules.DURABILITY, node.id.name(), "if " + end + " now, " + node.id + " " + why);
        }
    }

    private @Nullable String objection(SimNode.Life life, SimDisk disk) {
        LoopGuard.reset();
        long[] salt = {1};
        try {
            Wal.Opened opened =
                    Wal.open(disk, world.options.disk().segmentBytes(), () -> salt[0]++);
            Recovered recovered = opened.recovered();
            return node.shadow.explains(recovered, life.storage.group())
                    ? null
                    : "would restart with term "
                            + recovered.hardState().term()
                            + " and a log that starts at index "
                            + (recovered.baseIndex() + 1)
                            + " and has "
                            + recovered.entries().size()
                            + " entries; that is not the state that it had made durable";
        } catch (CorruptLogException e) {
            return "would refuse to start: " + e.getMessage();
        } catch (IOException | RuntimeException e) {
            return "would fail to start: " + e;
        } finally {
            LoopGuard.reset();
        }
    }
}
