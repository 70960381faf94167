package dev.balsa.node.state;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of a group in the replication stream of a source server, whose changes are the only ones it accepts.
 * Part of the replicated state. The data and the position change in the same entry, so no change is applied twice. A
 * source that is a cluster has one stream per master. Owned by the engine thread.
 */
public final class SourcePosition {
    /** The AUX field of a snapshot that holds {@link #toBytes}. */
    public static final String FIELD = "balsa-source";

    private static final int WORDS = 3;

    private final List<Stream> streams = new ArrayList<>();

    /** The position in the replication stream of one server. Owned by the engine thread. */
    public static final class Stream {
        private final String id;
        private long offset;
        private int database;

        private Stream(String id, long offset, int database) {
            this.id = id;
            this.offset = offset;
            this.database = database;
        }

        /** The ID of the stream, without spaces or commas. */
        public String id() {
            return id;
        }

        /** The number of bytes of the stream that have been applied. */
        public long offset() {
            return offset;
        }

        /** The database that was selected last. */
        public int database() {
            return database;
        }

        public void moveTo(long taken, int selected) {
            offset = taken;
            database = selected;
        }
    }

    /** Returns whether there is a source. Keys then expire only when the source deletes them. */
    public boolean isFollowed() {
        return !streams.isEmpty();
    }

    /** The streams being replicated; empty if there is no source. */
    public List<Stream> streams() {
        return streams;
    }

    /** Returns the stream with this ID, or null if it is not being replicated. */
    public @Nullable Stream find(String id) {
        for (Stream stream : streams) {
            if (stream.id.equals(id)) {
                return stream;
            }
        }
        return null;
    }

    /** Replaces all streams with this one, at offset 0. */
    public void begin(String id) {
        end();
        streams.add(new Stream(id, 0, 0));
    }

    /** Replaces {@code before} with other streams, which inherit its selected database. */
    public void replace(Stream before, List<String> ids, List<Long> offsets) {
        int at = streams.indexOf(before);
        streams.remove(at);
        for (int i = 0; i < ids.size(); i++) {
            streams.add(at + i, new Stream(ids.get(i), offsets.get(i), before.database));
        }
    }

    /** Stops replicating. */
    public void end() {
        streams.clear();
    }

    /** Encodes the position for {@link #restore}; empty if there is no source. */
    public byte[] toBytes() {
        List<String> words = new ArrayList<>();
        for (Stream stream : streams) {
            words.add(stream.id + " " + stream.offset + " " + stream.database);
        }
        return String.join(" ", words).getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #toBytes} */
    public void restore(byte[] bytes) {
        String[] words = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        if (words.length % WORDS != 0) {
            throw new IllegalArgumentException("malformed source position in snapshot");
        }
        end();
        for (int i = 0; i < words.length; i += WORDS) {
            streams.add(new Stream(words[i], Long.parseLong(words[i + 1]), Integer.parseInt(words[i + 2])));
        }
    }
}
