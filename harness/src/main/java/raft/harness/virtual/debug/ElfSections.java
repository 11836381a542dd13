package raft.harness.virtual.debug;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Reads the names of an executable's sections. The scheduler runs only 64-bit programs. */
final class ElfSections {
    private static final int HEADER_BYTES = 64;
    private static final int TABLE_OFFSET_AT = 0x28;
    private static final int NAMES_INDEX_AT = 0x3e;
    private static final int SECTION_BYTES = 64;
    private static final int SECTION_OFFSET_AT = 0x18;
    private static final int SECTION_SIZE_AT = 0x20;
    private static final int NAMES_BYTES_MAX = 1 << 20;

    private ElfSections() {}

    /** Returns none if the table was stripped. */
    static List<String> of(Path executable) throws IOException {
        try (FileChannel file = FileChannel.open(executable)) {
            ByteBuffer header = read(file, 0, HEADER_BYTES);
            long table = header.getLong(TABLE_OFFSET_AT);
            if (table <= 0) {
                return List.of();
            }
            long index = header.getChar(NAMES_INDEX_AT);
            ByteBuffer section = read(file, table + index * SECTION_BYTES, SECTION_BYTES);
            int size = Math.clamp(section.getLong(SECTION_SIZE_AT), 0, NAMES_BYTES_MAX);
            byte[] names = read(file, section.getLong(SECTION_OFFSET_AT), size).array();
            return List.of(new String(names, StandardCharsets.ISO_8859_1).split("\0"));
        }
    }

    private static ByteBuffer read(FileChannel file, long offset, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, offset);
        return bytes;
    }
}
