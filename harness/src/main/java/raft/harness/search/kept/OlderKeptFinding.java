package raft.harness.search.kept;

import raft.harness.explain.why.StaleReader;
import raft.harness.faults.FaultKind;
import raft.harness.judge.FindingKind;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the file of a kept finding of version 1, which does not name the role of a stale reader.
 */
final class OlderKeptFinding {

    private OlderKeptFinding() {}

    /**
     * Only a fault at the leader lets a leader read stale data, and a shrunk plan has only faults
     * that it needs. A wrong guess accepts too little, and never too much of what the plan has
     * shown.
     */
    static void upgrade(ObjectNode finding) {
        if (!finding.path("symptoms")
                .path(0)
                .path("kind")
                .asString("")
                .equals(FindingKind.STALE_READ.label())) {
            return;
        }
        JsonNode faults =
                finding.path(finding.has("plan") ? "plan" : "scenario").findPath("faults");
        boolean hitsLeader = faults.valueStream().anyMatch(OlderKeptFinding::aimsAtLeader);
        finding.putArray("readers")
                .add((hitsLeader ? StaleReader.LEADER : StaleReader.FOLLOWER).label());
    }

    private static boolean aimsAtLeader(JsonNode fault) {
        String kind = fault.path("kind").asString("");
        return fault.path("target").asString("").equals("leader")
                || FaultKind.forLeader().stream().anyMatch(one -> one.label().equals(kind));
    }
}
