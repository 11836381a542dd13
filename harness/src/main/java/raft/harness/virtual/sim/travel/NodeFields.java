package raft.harness.virtual.sim.travel;

import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.travel.Moment.Change;

import java.util.ArrayList;
import java.util.List;

/** The fields of a node's state that a user can watch and ask about, and their values as text. */
public final class NodeFields {
    /** The value of the field "members" of a node that has no configuration. */
    public static final String UNKNOWN_MEMBERS = "unknown";

    /** Fields of a node that {@link Story} can explain. */
    public static final List<String> ALL =
            List.of(
                    "role",
                    "term",
                    "votedFor",
                    "leader",
                    "commit",
                    "last",
                    "snapshot",
                    "members",
                    "state");

    private NodeFields() {}

    /** Returns a field of a node as text. */
    public static String value(NodeView view, String field) {
        return switch (field) {
            case "role" -> view.role().isEmpty() ? "none" : view.role();
            case "term" -> Long.toString(view.term());
            case "votedFor" -> view.votedFor() == null ? "none" : view.votedFor();
            case "leader" -> view.leader() == null ? "none" : view.leader();
            case "commit" -> Long.toString(view.commitIndex());
            case "applied" -> Long.toString(view.appliedIndex());
            case "last" -> view.lastIndex() + " of term " + view.lastTerm();
            case "snapshot" -> Long.toString(view.snapshotIndex());
            case "members" ->
                    view.voters().isEmpty()
                            ? UNKNOWN_MEMBERS
                            : String.join(",", view.voters())
                                    + (view.learners().isEmpty()
                                            ? ""
                                            : " and learners " + String.join(",", view.learners()));
            case "state" -> view.state();
            default -> throw new IllegalArgumentException("no field is called " + field);
        };
    }

    /** Returns the fields that differ between two states of one node. */
    static List<Change> changes(NodeView before, NodeView now) {
        List<Change> changes = new ArrayList<>();
        for (String field : ALL) {
            String was = value(before, field);
            String is = value(now, field);
            if (!was.equals(is)) {
                changes.add(new Change(now.node(), field, was, is));
            }
        }
        return changes;
    }
}
