import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IAtomicReference;

import java.lang.reflect.Method;
import java.util.function.Function;

/**
 * One member of a Hazelcast cluster. Each key is an IAtomicReference.
 *
 * <p>Versions from 3.12 on keep the references in the CP subsystem, which replicates them with
 * Raft. Older versions replicate the references without consensus.
 */
final class Member implements Store {
    private final Function<String, IAtomicReference<String>> references;

    Member(String name, String[] members) throws Exception {
        Config config = new Config();
        config.getNetworkConfig().setPort(7000).setPortAutoIncrement(false);
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true);
        for (String member : members) {
            join.getTcpIpConfig().addMember(member.substring(member.indexOf('=') + 1));
        }
        config.setProperty("hazelcast.partition.count", "7");
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.shutdownhook.policy", "TERMINATE");
        references = references(config, members.length);
        references.apply("ready").get();
    }

    private static Function<String, IAtomicReference<String>> references(
            Config config, int memberCount) throws Exception {
        Object cp;
        try {
            // Uses reflection, because this file must also compile with versions before 3.12.
            cp = Config.class.getMethod("getCPSubsystemConfig").invoke(config);
        } catch (NoSuchMethodException before312) {
            // By default, members notice a partition only after five minutes.
            config.setProperty("hazelcast.heartbeat.interval.seconds", "1");
            config.setProperty("hazelcast.max.no.heartbeat.seconds", "2");
            config.setProperty("hazelcast.merge.first.run.delay.seconds", "1");
            config.setProperty("hazelcast.merge.next.run.delay.seconds", "1");
            return Hazelcast.newHazelcastInstance(config)::getAtomicReference;
        }
        cp.getClass().getMethod("setCPMemberCount", int.class).invoke(cp, memberCount);
        // By default, Hazelcast repeats a write whose result is unknown, so it may happen twice.
        cp.getClass()
                .getMethod("setFailOnIndeterminateOperationState", boolean.class)
                .invoke(cp, true);
        // By default, followers replace a silent leader only after 25 seconds.
        Object raft = cp.getClass().getMethod("getRaftAlgorithmConfig").invoke(cp);
        raft.getClass().getMethod("setLeaderHeartbeatPeriodInMillis", long.class).invoke(raft, 500);
        raft.getClass().getMethod("setMaxMissedLeaderHeartbeatCount", int.class).invoke(raft, 4);
        Object subsystem =
                HazelcastInstance.class
                        .getMethod("getCPSubsystem")
                        .invoke(Hazelcast.newHazelcastInstance(config));
        Method get =
                Class.forName("com.hazelcast.cp.CPSubsystem")
                        .getMethod("getAtomicReference", String.class);
        return key -> reference(get, subsystem, key);
    }

    @SuppressWarnings("unchecked")
    private static IAtomicReference<String> reference(Method get, Object subsystem, String key) {
        try {
            return (IAtomicReference<String>) get.invoke(subsystem, key);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String get(String key) {
        return references.apply(key).get();
    }

    @Override
    public void set(String key, String value) {
        references.apply(key).set(value);
    }

    @Override
    public boolean compareAndSet(String key, String expected, String value) {
        return references.apply(key).compareAndSet(expected, value);
    }

    @Override
    public boolean delete(String key) {
        return references.apply(key).getAndSet(null) != null;
    }
}
