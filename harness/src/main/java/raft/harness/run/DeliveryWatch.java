package raft.harness.run;

import raft.harness.judge.DeliveryRules;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Hands the nodes' output to the {@link DeliveryRules} while a run goes on. */
final class DeliveryWatch {
    private final DeliveryRules rules = new DeliveryRules();
    private final NodeLogTail logs;
    private final boolean isOn;
    private boolean isBroken;

    /**
     * @param isOn whether the nodes report their deliveries
     */
    DeliveryWatch(Path runFolder, boolean isOn) {
        this.logs = new NodeLogTail(runFolder);
        this.isOn = isOn;
    }

    /** Reads the new lines, and returns the broken rules. */
    List<Judgment> look() throws IOException {
        if (isOn) {
            logs.readNew(rules::see);
        }
        // After a delivery out of order, the run can still show a worse finding.
        isBroken = rules.broken().stream().anyMatch(one -> !one.rule().equals(Rules.DELIVERY));
        return rules.broken();
    }

    /** Returns whether the last look has shown that the states of the nodes differ. */
    boolean isBroken() {
        return isBroken;
    }
}
