package raft.harness.virtual.scheduled;

import com.google.common.collect.Maps;

import raft.harness.cluster.Timeline;
import raft.harness.real.compose.ServiceSettings;
import raft.harness.real.docker.engine.ContainerSpec;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Starts services as Compose does: each one after those that it depends on. */
final class StartOrder {
    private static final long CHECK_PAUSE_MILLIS = 250;

    /** Runs programs under the scheduler. */
    interface Starter {
        /** Starts the program of a host. */
        ScheduledProcess start(String host);

        /** Starts one more program there. */
        ScheduledProcess run(String host, Launch launch);

        Timeline timeline();

        /** How long a service may take to become ready. */
        long startupMillis();
    }

    private final Map<String, Service> services;
    private final Starter starter;
    private final SandboxPlaces places;
    private final Map<String, ScheduledProcess> started = new HashMap<>();

    private StartOrder(List<Service> services, Starter starter, SandboxPlaces places) {
        this.services = Maps.uniqueIndex(services, Service::name);
        this.starter = starter;
        this.places = places;
    }

    /** Compose has refused a file whose services depend on each other in a circle. */
    static void startAll(List<Service> services, Starter starter, SandboxPlaces places)
            throws IOException {
        var order = new StartOrder(services, starter, places);
        List<Service> waiting = new ArrayList<>(services);
        while (!waiting.isEmpty()) {
            // A service may become healthy only with others that it does not name, so all start
            // that can.
            List<Service> next =
                    waiting.stream()
                            .filter(one ->
                                    order.started.keySet().containsAll(one.dependencies().keySet()))
                            .toList();
            if (next.isEmpty()) {
                throw new IOException(
                        waiting.getFirst().name()
                                + " depends on a service that never starts; correct its"
                                + " depends_on");
            }
            for (Service service : next) {
                for (Map.Entry<String, ServiceSettings.Condition> needed :
                        service.dependencies().entrySet()) {
                    order.await(
                            Objects.requireNonNull(order.services.get(needed.getKey())),
                            needed.getValue());
                }
                order.started.put(service.name(), starter.start(service.name()));
            }
            waiting.removeAll(next);
        }
    }

    private void await(Service service, ServiceSettings.Condition condition) throws IOException {
        ScheduledProcess process = Objects.requireNonNull(started.get(service.name()));
        long nanos = TimeUnit.MILLISECONDS.toNanos(starter.startupMillis());
        String problem =
                switch (condition) {
                    case STARTED -> "";
                    case COMPLETED ->
                            process.endsWithin(nanos) && process.exitValue() == 0
                                    ? ""
                                    : "did not end with the status 0";
                    case HEALTHY ->
                            becomesHealthy(service, process, nanos) ? "" : "did not become healthy";
                };
        if (!problem.isEmpty()) {
            throw new IOException(
                    "the service %s %s within %d ms%s"
                            .formatted(
                                    service.name(),
                                    problem,
                                    starter.startupMillis(),
                                    places.whatItSaid(service.name())));
        }
    }

    private boolean becomesHealthy(Service service, ScheduledProcess process, long nanos) {
        Timeline timeline = starter.timeline();
        long deadline = timeline.nanoTime() + nanos;
        ContainerSpec.HealthProbe probe = service.container().healthCheck();
        while (probe != null && process.isAlive() && timeline.nanoTime() < deadline) {
            ScheduledProcess check =
                    starter.run(
                            service.name(),
                            ContainerLaunch.ofHealthCheck(service.container(), probe.command()));
            long limit = Math.min(probe.timeout().toNanos(), deadline - timeline.nanoTime());
            if (!check.endsWithin(limit)) {
                check.destroy();
            } else if (check.exitValue() == 0) {
                return true;
            }
            timeline.pause(CHECK_PAUSE_MILLIS);
        }
        return false;
    }
}
