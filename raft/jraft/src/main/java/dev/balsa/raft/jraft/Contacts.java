package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.entity.LogId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file in which a replica keeps the state of its {@link OldCopyCheck}. Older releases ignore it. Immutable.
 *
 * @param own this replica's stamp for each peer
 * @param seen the highest stamp that each peer has presented
 * @param outdatedAdmission the admission index with which the replica was found outdated, or {@link #CURRENT}. The
 *     finding ends with the next admission, which is stored in the identity
 * @param committed see {@link CommitGuard#last}
 */
record Contacts(Map<String, Stamp> own, Map<String, Stamp> seen, long outdatedAdmission, LogId committed) {
    static final long CURRENT = -1;
    static final Contacts NONE = new Contacts(Map.of(), Map.of(), CURRENT, new LogId());

    private static final String FILE_NAME = "contacts";
    private static final int MAGIC = 0x42435431; // BCT1

    /**
     * The age of a replica's directory, as one peer sees it.
     *
     * @param admission the log index at which the replica was admitted, so that a replica which has lost its data
     *     continues above all its earlier stamps
     */
    record Stamp(long admission, long count) implements Comparable<Stamp> {
        static final Stamp NONE = new Stamp(0, 0);

        Stamp next() {
            return new Stamp(admission, count + 1);
        }

        Stamp max(Stamp other) {
            return compareTo(other) >= 0 ? this : other;
        }

        @Override
        public int compareTo(Stamp other) {
            return admission != other.admission
                    ? Long.compare(admission, other.admission)
                    : Long.compare(count, other.count);
        }
    }

    Contacts {
        own = Map.copyOf(own);
        seen = Map.copyOf(seen);
    }

    static Contacts read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return NONE;
        }
        try (var in = new DataInputStream(new ByteArrayInputStream(SafeFile.read(file, MAGIC)))) {
            return new Contacts(readStamps(in), readStamps(in), in.readLong(), new LogId(in.readLong(), in.readLong()));
        }
    }

    private static Map<String, Stamp> readStamps(DataInputStream in) throws IOException {
        var stamps = new TreeMap<String, Stamp>();
        for (int i = in.readInt(); i > 0; i--) {
            stamps.put(in.readUTF(), new Stamp(in.readLong(), in.readLong()));
        }
        return stamps;
    }

    void write(Path directory) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            writeStamps(out, own);
            writeStamps(out, seen);
            out.writeLong(outdatedAdmission);
            out.writeLong(committed.getIndex());
            out.writeLong(committed.getTerm());
        }
        SafeFile.write(directory.resolve(FILE_NAME), MAGIC, bytes.toByteArray());
    }

    private static void writeStamps(DataOutputStream out, Map<String, Stamp> stamps) throws IOException {
        out.writeInt(stamps.size());
        for (var stamp : new TreeMap<>(stamps).entrySet()) {
            out.writeUTF(stamp.getKey());
            out.writeLong(stamp.getValue().admission);
            out.writeLong(stamp.getValue().count);
        }
    }

    /** The caller syncs the directory. */
    static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE_NAME));
    }
}
