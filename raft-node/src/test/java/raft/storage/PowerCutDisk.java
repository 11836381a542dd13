package raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A disk in memory that can show what a power loss would leave after each of its operations. */
final class PowerCutDisk implements Disk {
    private static final class Content {
        byte[] cached;
        byte[] durable;

        Content(byte[] bytes) {
            cached = bytes;
            durable = bytes;
        }
    }

    private final TreeMap<String, Content> files = new TreeMap<>();
    private Map<String, Content> durableNames = Map.of();
    private final long cacheId;

    /** While not null, receives the possible disks after a power loss at each step. */
    List<Map<String, byte[]>> cuts;

    boolean failSyncs;

    PowerCutDisk(Map<String, byte[]> content, long cacheId) {
        content.forEach((name, bytes) -> files.put(name, new Content(bytes)));
        durableNames = new TreeMap<>(files);
        this.cacheId = cacheId;
    }

    /** Returns what a new process would read. The arrays are never changed. */
    Map<String, byte[]> cached() {
        return image(files, false);
    }

    /** Unsynced data and unsynced names are lost independently of each other. */
    private void step() {
        if (cuts != null) {
            cuts.add(image(durableNames, true));
            cuts.add(image(files, true));
            cuts.add(image(durableNames, false));
        }
    }

    private static Map<String, byte[]> image(Map<String, Content> names, boolean durable) {
        Map<String, byte[]> image = new TreeMap<>();
        names.forEach(
                (name, content) -> image.put(name, durable ? content.durable : content.cached));
        return image;
    }

    /** Returns {@link #cuts} without repetitions. */
    List<Map<String, byte[]>> distinctCuts() {
        IdentityHashMap<byte[], Integer> numbers = new IdentityHashMap<>();
        Map<String, Map<String, byte[]>> distinct = new TreeMap<>();
        for (Map<String, byte[]> cut : cuts) {
            StringBuilder key = new StringBuilder();
            cut.forEach((name, bytes) ->
                    key.append(name)
                            .append(numbers.computeIfAbsent(bytes, b -> numbers.size()))
                            .append(' '));
            distinct.put(key.toString(), cut);
        }
        return new ArrayList<>(distinct.values());
    }

    @Override
    public long cacheId() {
        return cacheId;
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public ByteBuffer read(String name) throws IOException {
        return ByteBuffer.wrap(existing(name).cached.clone());
    }

    @Override
    public ByteBuffer read(String name, long positionBytes, int sizeBytes) throws IOException {
        byte[] whole = existing(name).cached;
        int from = (int) Math.min(positionBytes, whole.length);
        return ByteBuffer.wrap(
                Arrays.copyOfRange(whole, from, from + Math.min(sizeBytes, whole.length - from)));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        files.put(name, new Content(new byte[0]));
        step();
        return open(name);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        Content content = existing(name);
        return new DiskFile() {
            @Override
            public void write(long positionBytes, ByteBuffer bytes) {
                int end = (int) positionBytes + bytes.remaining();
                content.cached =
                        Arrays.copyOf(content.cached, Math.max(end, content.cached.length));
                bytes.get(content.cached, (int) positionBytes, bytes.remaining());
                step();
            }

            @Override
            public void sync(boolean withMetadata) throws IOException {
                if (failSyncs) {
                    throw new IOException("the process is killed");
                }
                content.durable = content.cached;
                step();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, existing(from));
        files.remove(from);
        step();
    }

    @Override
    public void delete(String name) {
        files.remove(name);
        step();
    }

    @Override
    public void syncDirectory() {
        durableNames = new TreeMap<>(files);
        step();
    }

    private Content existing(String name) throws NoSuchFileException {
        Content content = files.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return content;
    }
}
