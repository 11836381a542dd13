package raft.harness.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Recovered;
import raft.harness.sim.Keyed;
import raft.harness.sim.Keyed.Purpose;
import raft.storage.CorruptLogException;
import raft.storage.Wal;

import java.io.IOException;

/**
 * Checks whether a node would recover its durable term, vote and entries if it crashed at this
 * moment. The check opens a copy of the node's disk, so the node itself continues.
 *
 * <p>Random crashes are not enough: a file that is deleted too early is needed only for a moment,
 * and they would hardly ever hit that moment.
 */
final class Survival {
    /** The n-th call of {@link #perhapsLook} checks with a probability of about this number / n. */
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
            world.watch.broken("durability", "if " + end + " now, " + node.id + " " + why);
        }
    }

    private @Nullable String objection(SimNode.Life life, SimDisk disk) {
        LoopGuard.reset();
        long[] salt = {1};
        try {
            Wal.Opened opened =
                    Wal.open(disk, world.options.disk().segmentBytes(), () -> salt[0]++);
            Recovered recovered = opened.recovered();
            return node.shadow.explains(recovered, life.writer.group())
                    ? null
                    : "would restart with term "
                            + recovered.hardState().term()
                            + ", a log from "
                            + (recovered.baseIndex() + 1)
                            + " on and "
                            + recovered.entries().size()
                            + " entries, which is not what it promised";
        } catch (CorruptLogException e) {
            return "would refuse to start: " + e.getMessage();
        } catch (IOException | RuntimeException e) {
            return "would fail to start: " + e;
        } finally {
            LoopGuard.reset();
        }
    }
}
