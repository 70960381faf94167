package dev.balsa.node.engine.rdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges files that {@link RdbWriter} wrote for disjoint keyspaces into one file that Redis can load. Keys are copied
 * verbatim. Only one header is used, because all groups that serve slots have the same functions. Single use.
 */
public final class RdbMerge {
    /** Interprets the AUX field that records which slots the group of a file had. An absent field is empty. */
    public interface Ownership {
        String field();

        boolean hasSlots(byte[] field);

        /** True if each key is in exactly one of the files, given the field of each group. */
        boolean isConsistent(SortedMap<Integer, byte[]> fields);
    }

    /** A file, which may be on another machine. */
    public interface Source {
        long size() throws IOException;

        /** See {@link FileChannel#read(ByteBuffer, long)}. */
        int read(ByteBuffer into, long offset) throws IOException;
    }

    private record LocalFile(FileChannel file) implements Source {
        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer into, long offset) throws IOException {
            return file.read(into, offset);
        }
    }

    private static final class Reader implements ReadableByteChannel {
        private final Source source;
        private long offset;

        Reader(Source source) {
            this.source = source;
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            int count = source.read(into, offset);
            offset += Math.max(0, count);
            return count;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }

    private static final int COPY_BYTES = 1 << 18;
    private static final int END_BYTES = 1 + RdbFormat.CHECKSUM_BYTES;

    private final Ownership ownership;
    private final Map<String, byte[]> fields = new LinkedHashMap<>();
    private final TreeMap<Integer, byte[]> slots = new TreeMap<>();
    private final RdbOutput functions = new RdbOutput(64);
    private boolean hasFunctions;
    private long usedBytes;
    private int version;

    private RdbMerge(Ownership ownership) {
        this.ownership = ownership;
    }

    /**
     * Writes to a channel, without forcing it.
     *
     * @param files the files by group
     * @param fields additional header fields
     */
    public static void write(
            SortedMap<Integer, FileChannel> files,
            Ownership ownership,
            Map<String, byte[]> fields,
            FileChannel into,
            RdbProgress progress)
            throws IOException {
        TreeMap<Integer, Source> sources = new TreeMap<>();
        files.forEach((group, file) -> sources.put(group, new LocalFile(file)));
        merge(sources, ownership, fields, into, progress);
    }

    /** Like {@link #write}, for any sources and any channel. */
    public static void merge(
            SortedMap<Integer, ? extends Source> files,
            Ownership ownership,
            Map<String, byte[]> fields,
            WritableByteChannel into,
            RdbProgress progress)
            throws IOException {
        RdbMerge merge = new RdbMerge(ownership);
        TreeMap<Integer, Long> keysAt = new TreeMap<>();
        for (Map.Entry<Integer, ? extends Source> file : files.entrySet()) {
            keysAt.put(file.getKey(), merge.readHead(file.getValue(), file.getKey(), keysAt.isEmpty()));
        }
        if (!ownership.isConsistent(merge.slots)) {
            throw new IOException("slots are migrating between groups: retry when the migration has finished");
        }
        merge.fields.putAll(fields);
        RdbOutput out = new RdbOutput(into, progress, false);
        merge.writeHead(out);
        for (Map.Entry<Integer, ? extends Source> file : files.entrySet()) {
            copy(file.getValue(), keysAt.getOrDefault(file.getKey(), 0L), out);
        }
        out.writeByte(RdbFormat.OPCODE_EOF);
        out.writeChecksum();
        out.flush();
    }

    /** Reads up to the first database; returns its offset. */
    private long readHead(Source file, int group, boolean first) throws IOException {
        slots.put(group, new byte[0]);
        RdbInput in = new RdbInput(new Reader(file), file.size());
        byte[] magic = new byte[RdbFormat.MAGIC_BYTES];
        for (int i = 0; i < magic.length; i++) {
            magic[i] = (byte) in.readByte();
        }
        version = Math.max(version, Integer.parseInt(new String(magic, 6, 3, StandardCharsets.US_ASCII)));
        while (true) {
            long at = in.offset();
            int opcode = in.readByte();
            if (opcode == RdbFormat.OPCODE_AUX) {
                in.readString();
                String name = new String(in.copyOfString(), StandardCharsets.UTF_8);
                in.readString();
                byte[] value = in.copyOfString();
                readField(name, value, first);
                if (name.equals(ownership.field())) {
                    slots.put(group, value);
                }
            } else if (opcode == RdbFormat.OPCODE_FUNCTION2) {
                in.readString();
                if (!hasFunctions && providesFunctions(group)) {
                    FunctionPayload.write(in.copyOfString(), functions);
                }
            } else {
                hasFunctions |= providesFunctions(group);
                return at;
            }
        }
    }

    /** A group without slots may have missed changes of the functions. */
    private boolean providesFunctions(int group) {
        return ownership.hasSlots(slots.getOrDefault(group, new byte[0]));
    }

    private void readField(String name, byte[] value, boolean first) {
        if (name.equals("used-mem")) {
            usedBytes += Long.parseLong(new String(value, StandardCharsets.US_ASCII));
        }
        // Balsa's other fields hold the state of one group, and only that group reads them.
        if (first
                && (!name.startsWith("balsa-")
                        || name.equals(RdbFormat.FORMS_FIELD)
                        || name.equals(RdbFormat.INDEXES_FIELD))) {
            fields.put(name, value);
        }
    }

    private void writeHead(RdbOutput out) throws IOException {
        byte[] magic = RdbFormat.magic(version);
        out.writeBytes(magic, magic.length);
        for (Map.Entry<String, byte[]> field : fields.entrySet()) {
            out.writeByte(RdbFormat.OPCODE_AUX);
            out.writeString(field.getKey());
            if (field.getKey().equals("used-mem")) {
                out.writeInteger(usedBytes);
            } else {
                out.writeString(field.getValue(), field.getValue().length);
            }
        }
        byte[] codes = functions.toByteArray();
        out.writeBytes(codes, codes.length);
    }

    private static void copy(Source file, long from, RdbOutput out) throws IOException {
        long end = file.size() - END_BYTES;
        byte[] bytes = new byte[COPY_BYTES];
        for (long at = from; at < end; ) {
            int read = file.read(ByteBuffer.wrap(bytes, 0, (int) Math.min(bytes.length, end - at)), at);
            if (read < 0) {
                throw new IOException("a snapshot became shorter while it was read");
            }
            out.writeBytes(bytes, read);
            at += read;
        }
    }
}
