package raft.harness.subject;

import raft.harness.cluster.ScaledClock;
import raft.harness.decode.Decoders;
import raft.harness.host.Eavesdropper;
import raft.harness.host.Equipment;
import raft.harness.messages.Names;
import raft.harness.program.UserClient;
import raft.harness.wire.Wiretap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Equips the nodes of a user's project so that the lab reads their messages. */
final class Wiretaps {
    /** A benchmark sets this system property to "off". */
    private static final String SWITCH = "raft.capture";

    private Wiretaps() {}

    /**
     * @param project the folder with the project's names and .proto files
     */
    static Equipment equipment(
            Choice choice, Setup setup, UserClient user, Path project, ScaledClock clock)
            throws IOException {
        Equipment plain = choice.nodes().equipment(setup);
        if (System.getProperty(SWITCH, "").equals("off")) {
            return plain.with(Eavesdropper.NONE, clock);
        }
        return plain.with(
                new Wiretap(
                        Names.find(List.of(project)),
                        new Decoders(List.of(project), user.decoder(), setup.secrets().tokens()),
                        setup.folder(),
                        user::isToldRoles,
                        clock),
                clock);
    }
}
