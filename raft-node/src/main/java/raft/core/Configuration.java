package raft.core;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The members of a cluster. Voters count towards a majority. Learners receive the log but do not
 * count (thesis §4.1, §4.2.1). {@link Membership} knows which configuration applies.
 *
 * @param members sorted by id, without duplicates; empty for a node that waits to be added
 */
public record Configuration(List<Member> members) {
    /** The empty configuration of a node that waits to be added. */
    public static final Configuration NONE = new Configuration(List.of());

    // Flags of an encoded member.
    private static final int VOTER = 1;
    private static final int ADDED = 2;

    private static final int ADDRESS_BYTES_MAX = 512;
    static final int MEMBER_COUNT_MAX = 1024;

    /**
     * @param address where other members reach the node; may be empty. The algorithm does not
     *     interpret the address
     * @param addedIndex log index of the entry that added the member; 0 for initial members
     */
    public record Member(NodeId id, String address, boolean voter, long addedIndex) {
        /** Creates an initial member. */
        public Member(NodeId id, String address, boolean voter) {
            this(id, address, voter, 0);
        }

        public Member {
            if (address.getBytes(StandardCharsets.UTF_8).length > ADDRESS_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "the address of " + id + " is longer than " + ADDRESS_BYTES_MAX + " bytes");
            }
        }
    }

    public Configuration {
        Member[] sorted = members.toArray(Member[]::new);
        Arrays.sort(sorted, Comparator.comparing(Member::id));
        members = List.of(sorted);
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i - 1].id.equals(sorted[i].id)) {
                throw new IllegalArgumentException("duplicate members: " + members);
            }
        }
        if (members.size() > MEMBER_COUNT_MAX) {
            throw new IllegalArgumentException("more than " + MEMBER_COUNT_MAX + " members");
        }
    }

    /** Returns a configuration of voters without addresses. */
    public static Configuration ofVoters(List<NodeId> voters) {
        return new Configuration(voters.stream().map(id -> new Member(id, "", true)).toList());
    }

    public List<NodeId> voters() {
        return members.stream().filter(Member::voter).map(Member::id).toList();
    }

    public List<NodeId> learners() {
        return members.stream().filter(member -> !member.voter).map(Member::id).toList();
    }

    public boolean contains(NodeId id) {
        return member(id) != null;
    }

    /** Returns the member with this id, or null if there is none. */
    public @Nullable Member member(NodeId id) {
        for (Member member : members) {
            if (member.id.equals(id)) {
                return member;
            }
        }
        return null;
    }

    public boolean isVoter(NodeId id) {
        Member member = member(id);
        return member != null && member.voter;
    }

    /** Returns a copy with {@code member} added. It replaces a member with the same id. */
    Configuration with(Member member) {
        List<Member> all = new ArrayList<>(without(member.id).members);
        all.add(member);
        return new Configuration(all);
    }

    Configuration without(NodeId id) {
        return new Configuration(members.stream().filter(member -> !member.id.equals(id)).toList());
    }

    /** Encodes this configuration for a log entry or a snapshot. */
    public Bytes encode() {
        int sizeBytes = Integer.BYTES;
        for (Member member : members) {
            sizeBytes += 5 + (member.addedIndex == 0 ? 0 : Long.BYTES);
            sizeBytes += utf8(member.id.name()).length + utf8(member.address).length;
        }
        ByteBuffer out = ByteBuffer.allocate(sizeBytes).putInt(members.size());
        for (Member member : members) {
            put(out, member.id.name());
            put(out, member.address);
            out.put((byte) ((member.voter ? VOTER : 0) | (member.addedIndex == 0 ? 0 : ADDED)));
            if (member.addedIndex != 0) {
                out.putLong(member.addedIndex);
            }
        }
        return Bytes.wrap(out.array());
    }

    /**
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Configuration decode(Bytes bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes.unsafeArray());
        try {
            int count = in.getInt();
            if (count < 0 || count > MEMBER_COUNT_MAX) {
                throw new IllegalArgumentException(
                        "a configuration cannot have " + count + " members");
            }
            List<Member> members = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                NodeId id = new NodeId(text(in));
                String address = text(in);
                int flags = in.get();
                long addedIndex = (flags & ADDED) == 0 ? 0 : in.getLong();
                members.add(new Member(id, address, (flags & VOTER) != 0, addedIndex));
            }
            if (in.hasRemaining()) {
                throw new IllegalArgumentException(
                        "a configuration is followed by " + in.remaining() + " extra bytes");
            }
            return new Configuration(members);
        } catch (java.nio.BufferUnderflowException e) {
            throw new IllegalArgumentException("a configuration is cut short", e);
        }
    }

    private static void put(ByteBuffer out, String text) {
        byte[] utf8 = utf8(text);
        out.putShort((short) utf8.length).put(utf8);
    }

    private static String text(ByteBuffer in) {
        byte[] utf8 = new byte[Math.min(in.getShort() & 0xFFFF, in.remaining())];
        in.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** For example {@code [n1, n2] and learners [n3]}. */
    @Override
    public String toString() {
        return voters() + (learners().isEmpty() ? "" : " and learners " + learners());
    }
}
