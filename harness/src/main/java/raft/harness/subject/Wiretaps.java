package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.PrivateEncoding;
import raft.harness.clients.program.UserClient;
import raft.harness.clients.protocol.PeerDecoder;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Equipment;
import raft.harness.system.ImageSource;
import raft.harness.system.SystemUnderTest;
import raft.harness.traffic.decode.Decoders;
import raft.harness.traffic.messages.UserFieldNames;
import raft.harness.traffic.wire.Wiretap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Equips nodes so that the lab reads their messages. */
final class Wiretaps {

    private Wiretaps() {}

    /**
     * @param projects the folders with the project's names and .proto files
     */
    static Equipment equipment(Choice choice, Setup setup, UserClient user, List<Path> projects)
            throws IOException {
        return equipment(choice, setup, projects, user.decoder(), user::isToldRoles);
    }

    /**
     * For a system with a driver. A test reads its messages only if the driver says that it is a
     * Raft.
     */
    static Equipment equipment(Choice choice, Setup setup, SystemUnderTest system)
            throws IOException {
        return setup.needs().relay() || system.reportsRaftState()
                ? equipment(
                        choice,
                        setup,
                        List.of(),
                        system.image() instanceof ImageSource.NodeJar ? new PeerDecoder() : null,
                        () -> system.whyNoLeader().isEmpty())
                : choice.nodes().equipment(setup);
    }

    private static Equipment equipment(
            Choice choice,
            Setup setup,
            List<Path> projects,
            @Nullable PrivateEncoding own,
            BooleanSupplier isToldRoles)
            throws IOException {
        Eavesdropper wiretap =
                new Wiretap(
                        UserFieldNames.find(projects),
                        new Decoders(projects, own, setup.secrets().tokens()),
                        setup.folder(),
                        isToldRoles,
                        setup.clock());
        return choice.nodes().equipment(setup).with(wiretap, setup.clock());
    }
}
