package raft.harness.real.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.CpuStatsConfig;
import com.github.dockerjava.api.model.CpuUsageConfig;
import com.github.dockerjava.api.model.Statistics;
import com.google.common.collect.Maps;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures the processor time of the containers of this process. The engine reports it once a
 * second.
 */
public final class ContainerTimer implements AutoCloseable {
    private static final long LOOK_NANOS = 1_000_000_000;

    private final Engine engine;
    private final Map<String, String> labels =
            Maps.filterKeys(Owner.here("").labels(), name -> !name.equals(Owner.RUN));

    /** By the ID of the container. */
    private final Map<String, Usage> usages = new ConcurrentHashMap<>();

    private long lookedNanos = System.nanoTime();

    private static final class Usage extends ResultCallback.Adapter<Statistics> {
        private volatile long nanos;

        @Override
        public void onNext(Statistics sample) {
            // A container that has ended reports 0.
            Optional.ofNullable(sample.getCpuStats())
                    .map(CpuStatsConfig::getCpuUsage)
                    .map(CpuUsageConfig::getTotalUsage)
                    .filter(total -> total > nanos)
                    .ifPresent(total -> nanos = total);
        }

        @Override
        public void onError(Throwable failure) {
            // The container is gone.
        }
    }

    public ContainerTimer() throws IOException {
        this.engine = Engine.connect();
    }

    /**
     * Returns what they have used so far. Call it often, because only a call finds new containers.
     */
    public long totalNanos() {
        if (System.nanoTime() - lookedNanos > LOOK_NANOS) {
            lookedNanos = System.nanoTime();
            try {
                for (Container container :
                        engine.commands().listContainersCmd().withLabelFilter(labels).exec()) {
                    usages.computeIfAbsent(
                            container.getId(),
                            id -> engine.streams().statsCmd(id).exec(new Usage()));
                }
            } catch (RuntimeException e) {
                // The run itself reports an engine that fails.
            }
        }
        return usages.values().stream().mapToLong(usage -> usage.nanos).sum();
    }

    @Override
    public void close() throws IOException {
        try (engine) {
            for (Usage usage : usages.values()) {
                usage.close();
            }
        }
    }
}
