package raft.checker.invariant;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;

import java.io.Serial;
import java.util.List;
import java.util.stream.Stream;

/** Ends the check of etcd's revisions at the first contradiction. */
final class EtcdViolation extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    private final String kind;
    private final transient Call wrong;
    private final transient @Nullable Call witness;

    /**
     * @param claim what the wrong operation did, without its name
     */
    EtcdViolation(String kind, Call wrong, String claim, @Nullable Call witness) {
        super(name(wrong) + " " + Value.printable(claim), null, false, false);
        this.kind = kind;
        this.wrong = wrong;
        this.witness = witness;
    }

    static String name(Call call) {
        return "the request at event " + call.begin();
    }

    Finding finding(List<String> details) {
        return new Finding.Broken(
                kind,
                String.valueOf(getMessage()),
                details,
                wrong,
                Stream.ofNullable(witness).toList());
    }
}
