package dev.balsa.node.migrate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Changes that the target applies atomically, each with its end offset in the stream. Used by one thread. */
final class ChangeBatch {
    private static final int COMMANDS = 1024;
    private static final int BYTES = 256 << 10;

    private final GroupTarget target;
    private final String id;
    private final List<byte[]> words = new ArrayList<>();
    private long from;
    private long to;
    private long bytes;
    private int commands;

    /** @param id the stream that the target follows, starting at {@code offset} */
    ChangeBatch(GroupTarget target, String id, long offset) {
        this.target = target;
        this.id = id;
        from = offset;
        to = offset;
    }

    /** @param command empty to change only the offset and the database */
    void add(long end, int database, byte[]... command) {
        words.add(MigrationTarget.word(Long.toString(end)));
        words.add(MigrationTarget.word(Integer.toString(database)));
        words.add(MigrationTarget.word(Integer.toString(command.length)));
        for (byte[] word : command) {
            words.add(word);
            bytes += word.length;
        }
        commands++;
        to = end;
    }

    /** Advances to this offset and database, unless the batch has already reached the offset. */
    void reach(long end, int database) {
        if (to < end) {
            add(end, database);
        }
    }

    boolean isLarge() {
        return commands >= COMMANDS || bytes >= BYTES;
    }

    /** Sends the changes to the target asynchronously. */
    void send() throws IOException {
        if (commands > 0) {
            target.apply(id, from, words);
            from = to;
            words.clear();
            commands = 0;
            bytes = 0;
        }
    }
}
