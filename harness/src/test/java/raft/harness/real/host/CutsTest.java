package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Link;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drives {@link Cuts} with hosts whose firewall is a few lines of Java. */
final class CutsTest {
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final List<FakeHost> hosts =
            List.of(new FakeHost("a", 1), new FakeHost("b", 2), new FakeHost("c", 3));
    private final Cuts cuts = new Cuts(List.copyOf(hosts), workers);

    @AfterEach
    void end() {
        workers.shutdownNow();
    }

    @Test
    void sharedLinkStaysCutUntilBothFaultsAreHealed() {
        assertThat(cuts.cut(1, List.of(new Link("a", "b"), new Link("a", "c"))).status())
                .isEqualTo(Status.INSTALLED);
        assertThat(cuts.cut(2, List.of(new Link("a", "b"))).status()).isEqualTo(Status.INSTALLED);
        FaultOutcome healed = cuts.heal(1);
        assertThat(healed.status()).isEqualTo(Status.INSTALLED);
        assertThat(healed.evidence())
                .contains("links where the firewall dropped IPv4 probes: a->b");
        assertThat(cuts.heal(2).status()).isEqualTo(Status.INSTALLED);
        assertThat(hosts).allMatch(host -> !host.rules.contains("cut:"));
    }

    @Test
    void ruleWithoutAnEffectIsNotProven() {
        hosts.get(1).leaks = true;
        assertThat(cuts.cut(1, List.of(new Link("a", "b"))).status())
                .isEqualTo(Status.INDETERMINATE);
    }

    private static final class FakeHost extends Shell implements NodeHost {
        private final String name;
        private final int number;
        volatile String rules = "";
        volatile boolean leaks;

        FakeHost(String name, int number) {
            super(name);
            this.name = name;
            this.number = number;
        }

        @Override
        public Answer run(String command, long timeoutMillis) {
            if (command.startsWith("iptables-restore")) {
                rules = command;
            }
            return new Answer(
                    0,
                    !command.equals(CutRules.countsCommand("iptables"))
                            ? ""
                            : Stream.of("a", "b", "c")
                                    .filter(peer -> !peer.equals(name))
                                    .map(peer ->
                                            count(1, "arrived:" + peer)
                                                    + count(
                                                            rules.contains("cut:" + peer) && !leaks
                                                                    ? 0
                                                                    : 1,
                                                            "passed:" + peer))
                                    .collect(Collectors.joining()));
        }

        private static String count(int packets, String comment) {
            return "[" + packets + ":0] -A RAFTLAB -m comment --comment " + comment + "\n";
        }

        @Override
        protected void send(String text) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}

        @Override
        public String node() {
            return name;
        }

        @Override
        public String address() {
            return "192.0.2." + number;
        }

        @Override
        public String address6() {
            return "";
        }

        @Override
        public Set<OpenPort> openPorts() {
            return Set.of();
        }

        @Override
        public int port() {
            return 1;
        }

        @Override
        public Shell shell() {
            return this;
        }

        @Override
        public Shell openShell() {
            return this;
        }

        @Override
        public InetSocketAddress client() {
            throw new UnsupportedOperationException();
        }

        @Override
        public InetSocketAddress http() {
            throw new UnsupportedOperationException();
        }

        @Override
        public NodeControl process() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Instruments instruments() {
            throw new UnsupportedOperationException();
        }
    }
}
