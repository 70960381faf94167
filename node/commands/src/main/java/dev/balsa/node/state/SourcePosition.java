package dev.balsa.node.state;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a group has followed another server, whose changes it takes and no others; part of the replicated state.
 * What it has taken and where it stands change in one entry, so nothing is taken twice. A server that is a cluster has
 * a stream for each of its masters. Owned by the engine thread.
 */
public final class SourcePosition {
    /** The AUX field of a snapshot that holds {@link #toBytes}. */
    public static final String FIELD = "balsa-source";

    private static final int WORDS = 3;

    private final List<Stream> streams = new ArrayList<>();

    /** A place in what one server does. Owned as the whole. */
    public static final class Stream {
        private final String id;
        private long offset;
        private int database;

        private Stream(String id, long offset, int database) {
            this.id = id;
            this.offset = offset;
            this.database = database;
        }

        /** What is followed, without spaces and commas. */
        public String id() {
            return id;
        }

        /** How many of its bytes were taken. */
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

    /** Whether there is a source. Then keys die when it deletes them, and not of their deadlines. */
    public boolean isFollowed() {
        return !streams.isEmpty();
    }

    /** What is followed; empty: nothing. */
    public List<Stream> streams() {
        return streams;
    }

    /** Null: that is not followed. */
    public @Nullable Stream find(String id) {
        for (Stream stream : streams) {
            if (stream.id.equals(id)) {
                return stream;
            }
        }
        return null;
    }

    /** Follows this from its beginning, and nothing else. */
    public void begin(String id) {
        end();
        streams.add(new Stream(id, 0, 0));
    }

    /** Goes on with another one in the place of {@code before}, whose database stays selected. */
    public void replace(Stream before, List<String> ids, List<Long> offsets) {
        int at = streams.indexOf(before);
        streams.remove(at);
        for (int i = 0; i < ids.size(); i++) {
            streams.add(at + i, new Stream(ids.get(i), offsets.get(i), before.database));
        }
    }

    /** Follows nothing any more. */
    public void end() {
        streams.clear();
    }

    /** For {@link #restore}; empty: nothing is followed. */
    public byte[] toBytes() {
        List<String> words = new ArrayList<>();
        for (Stream stream : streams) {
            words.add(stream.id + " " + stream.offset + " " + stream.database);
        }
        return String.join(" ", words).getBytes(StandardCharsets.US_ASCII);
    }

    /** @throws IllegalArgumentException if {@link #toBytes} has not made it */
    public void restore(byte[] bytes) {
        String[] words = new String(bytes, StandardCharsets.US_ASCII).split(" ", -1);
        if (words.length % WORDS != 0) {
            throw new IllegalArgumentException("no position in a source");
        }
        end();
        for (int i = 0; i < words.length; i += WORDS) {
            streams.add(new Stream(words[i], Long.parseLong(words[i + 1]), Integer.parseInt(words[i + 2])));
        }
    }
}
