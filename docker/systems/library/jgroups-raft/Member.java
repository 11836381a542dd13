import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** One member of a jgroups-raft cluster. Every read and write goes through the log. */
final class Member implements Store, StateMachine {
    /**
     * The usual JGroups protocol stack for TCP. It notices a missing member after 2 seconds; the
     * default is 40 seconds.
     */
    private static final String PROTOCOLS =
            """
            <config xmlns="urn:org:jgroups">
              <TCP bind_addr="%s" bind_port="7000" port_range="0"/>
              <TCPPING initial_hosts="%s" port_range="0"/>
              <MERGE3 min_interval="500" max_interval="2000"/>
              <FD_ALL3 interval="500" timeout="2000"/>
              <VERIFY_SUSPECT timeout="500"/>
              <pbcast.NAKACK2 use_mcast_xmit="false"/>
              <UNICAST3 conn_expiry_timeout="0"/>
              <pbcast.STABLE/>
              <raft.NO_DUPES/>
              <pbcast.GMS join_timeout="1000"/>
              <FRAG2/>
              <raft.ELECTION/>
              <raft.RAFT raft_id="%s" members="%s" log_dir="/data" log_use_fsync="true"
                         log_class="org.jgroups.protocols.raft.FileBasedLog" resend_interval="50"/>
              <raft.REDIRECT/>
            </config>
            """;

    private static final byte GET = 1;
    private static final byte SET = 2;
    private static final byte COMPARE_AND_SET = 3;
    private static final byte DELETE = 4;

    private final Map<String, String> values = new TreeMap<>();
    private final RaftHandle raft;

    Member(String name, String[] members) throws Exception {
        Map<String, String> addresses =
                Arrays.stream(members)
                        .map(member -> member.split("[=:]"))
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        String hosts =
                addresses.values().stream()
                        .map(address -> address + "[7000]")
                        .collect(Collectors.joining(","));
        String protocols =
                PROTOCOLS.formatted(
                        addresses.get(name), hosts, name, String.join(",", addresses.keySet()));
        raft = join(name, protocols);
    }

    private RaftHandle join(String name, String protocols) throws Exception {
        while (true) {
            JChannel channel = new JChannel(new ByteArrayInputStream(protocols.getBytes()));
            channel.setName(name);
            RaftHandle handle = new RaftHandle(channel, this);
            try {
                channel.connect("lab");
                return handle;
            } catch (SecurityException e) {
                // The join was refused, because the other members still list this member from
                // before its restart. The failed channel has closed its log, so the next try needs
                // a new channel. That channel applies the log again from the start.
                channel.close();
                values.clear();
                Thread.sleep(500);
            }
        }
    }

    private String call(byte operation, String key, String expected, String value)
            throws Exception {
        ByteArrayOutputStream command = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(command);
        out.writeByte(operation);
        out.writeUTF(key);
        writeValue(out, expected);
        writeValue(out, value);
        byte[] result =
                raft.setAsync(command.toByteArray(), 0, command.size()).get(5, TimeUnit.SECONDS);
        return readValue(new DataInputStream(new ByteArrayInputStream(result)));
    }

    /** Called on every member for each committed entry. */
    @Override
    public synchronized byte[] apply(byte[] data, int offset, int length, boolean serializeResponse)
            throws Exception {
        DataInput in = new DataInputStream(new ByteArrayInputStream(data, offset, length));
        byte operation = in.readByte();
        String key = in.readUTF();
        String expected = readValue(in);
        String value = readValue(in);
        String old = values.get(key);
        boolean writes =
                operation == SET || operation == COMPARE_AND_SET && Objects.equals(old, expected);
        if (writes) {
            values.put(key, value);
        } else if (operation == DELETE) {
            values.remove(key);
        }
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        writeValue(
                new DataOutputStream(result),
                operation == COMPARE_AND_SET ? (writes ? "done" : null) : old);
        return result.toByteArray();
    }

    private static void writeValue(DataOutput out, String value) throws java.io.IOException {
        out.writeBoolean(value != null);
        if (value != null) {
            out.writeUTF(value);
        }
    }

    private static String readValue(DataInput in) throws java.io.IOException {
        return in.readBoolean() ? in.readUTF() : null;
    }

    @Override
    public synchronized void writeContentTo(DataOutput out) throws Exception {
        out.writeInt(values.size());
        for (Map.Entry<String, String> entry : values.entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeUTF(entry.getValue());
        }
    }

    @Override
    public synchronized void readContentFrom(DataInput in) throws Exception {
        values.clear();
        for (int left = in.readInt(); left > 0; left--) {
            values.put(in.readUTF(), in.readUTF());
        }
    }

    @Override
    public String get(String key) throws Exception {
        return call(GET, key, null, null);
    }

    @Override
    public void set(String key, String value) throws Exception {
        call(SET, key, null, value);
    }

    @Override
    public boolean compareAndSet(String key, String expected, String value) throws Exception {
        return call(COMPARE_AND_SET, key, expected, value) != null;
    }

    @Override
    public boolean delete(String key) throws Exception {
        return call(DELETE, key, null, null) != null;
    }

    @Override
    public Status status() {
        RAFT state = raft.raft();
        return new Status(
                state.isLeader() ? "leader" : "follower",
                state.currentTerm(),
                state.leader() == null ? null : state.leader().toString());
    }
}
