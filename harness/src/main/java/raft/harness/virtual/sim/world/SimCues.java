package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Message;
import raft.harness.cluster.Completion;
import raft.harness.cluster.MessageView;
import raft.harness.faults.Cue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Tells a run about the messages that its faults wait for. It changes no event. */
final class SimCues implements MessageView {
    /** The nodes that get a snapshot. They answer its last part as they answer an append. */
    private final Set<Integer> installing = new TreeSet<>();

    private final Consumer<Completion> run;
    private @Nullable Set<Cue> awaited;
    private long leaderTerm;
    private long commitIndex;

    SimCues(Consumer<Completion> run) {
        this.run = run;
    }

    @Override
    public boolean hearsRaft() {
        return true;
    }

    /**
     * Simulated operators change the members, so only {@link LiveMajority} can judge a bare
     * majority.
     */
    @Override
    public boolean mayHaveOtherVoters() {
        return true;
    }

    void await(Set<Cue> cues) {
        awaited = cues;
    }

    void sent(SimNode from, SimNode to, Message message) {
        if (awaited == null) {
            return;
        }
        for (Cue cue : cuesOf(from, to, message)) {
            if (cue == Cue.NEW_LEADER || awaited.contains(cue)) {
                run.accept(new Completion.Heard(cue, from.id.name(), to.id.name(), message.term()));
            }
        }
    }

    private List<Cue> cuesOf(SimNode from, SimNode to, Message message) {
        return switch (message) {
            case Message.VoteRequest _ -> List.of(Cue.VOTE_REQUEST);
            case Message.VoteReply vote when vote.granted() -> List.of(Cue.VOTE);
            case Message.AppendEntries append when append.term() > leaderTerm -> {
                leaderTerm = append.term();
                yield List.of(Cue.NEW_LEADER);
            }
            case Message.AppendEntries append when append.leaderCommit() > commitIndex -> {
                commitIndex = append.leaderCommit();
                yield List.of(Cue.COMMIT, Cue.ENTRIES);
            }
            case Message.AppendEntries _ -> List.of(Cue.ENTRIES);
            case Message.AppendAccepted _ ->
                    List.of(
                            installing.remove(from.number)
                                    ? Cue.SNAPSHOT_ANSWER
                                    : Cue.ACKNOWLEDGEMENT);
            case Message.AppendRejected _ -> List.of(Cue.REJECTION);
            case Message.InstallSnapshot _ -> {
                installing.add(to.number);
                yield List.of(Cue.SNAPSHOT);
            }
            case Message.SnapshotReply _ -> List.of(Cue.SNAPSHOT_ANSWER);
            default -> List.of();
        };
    }
}
