package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.real.host.PortMap.Route;

import java.util.List;
import java.util.Map;

final class PortMapTest {
    private static final long SECOND = 1_000_000_000;
    private static final int SERVICE = 4369;

    private final PortMap ports = new PortMap(Map.of("n1", 7001, "n2", 7002, "n3", 7001));

    private static OpenPort tcp(int port) {
        return new OpenPort("tcp", OpenPort.ANY, port);
    }

    private void open(String node, int port) {
        assertThat(ports.add(node, List.of(tcp(port)), 0)).isTrue();
    }

    private Route routeToFirst(String caller, int port, long nanos) {
        return ports.route(caller, "n1", tcp(port), nanos);
    }

    @Test
    void aSlowNodeReachesItsOwnService() {
        open("n1", SERVICE);
        assertThat(routeToFirst("n2", SERVICE, SECOND)).isEqualTo(Route.UNDECIDED);
        open("n2", SERVICE);
        assertThat(routeToFirst("n2", SERVICE, SECOND)).isEqualTo(Route.OWN);
    }

    @Test
    void aNodeWithoutPortsWaitsThreeSecondsAtMost() {
        open("n1", SERVICE);
        assertThat(ports.undecidedCount(2 * SECOND)).isEqualTo(2);
        assertThat(ports.undecidedCount(3 * SECOND)).isZero();
        assertThat(routeToFirst("n2", SERVICE, 3 * SECOND)).isEqualTo(Route.FORWARDED);
    }

    @Test
    void aNodeThatHasCaughtUpDoesNotWait() {
        open("n1", 9001);
        open("n1", SERVICE);
        open("n2", 9002);
        assertThat(routeToFirst("n2", 9001, 0)).isEqualTo(Route.FORWARDED);
        assertThat(routeToFirst("n2", SERVICE, 0)).isEqualTo(Route.UNDECIDED);
    }

    /** ZooKeeper's leader opens one more port than its followers. */
    @Test
    void aNodeThatServesClientsDoesNotWait() {
        open("n1", 7001);
        open("n1", 2888);
        open("n2", 7002);
        assertThat(routeToFirst("n2", 2888, 0)).isEqualTo(Route.FORWARDED);
        assertThat(routeToFirst("", 2888, 0)).isEqualTo(Route.FORWARDED);
    }

    @Test
    void aDeclaredPortIsForwardedAtOnceUnlessItIsTheCallersToo() {
        open("n1", 7001);
        assertThat(routeToFirst("n2", 7001, 0)).isEqualTo(Route.FORWARDED);
        assertThat(routeToFirst("n3", 7001, 9 * SECOND)).isEqualTo(Route.OWN);
    }
}
