package dev.balsa.node.backup.origin;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * The effects of one log entry, which are equivalent on all replicas of its group.
 *
 * @param fencedBefore the group's highest migration attempt whose fence precedes the entry
 * @param awaited by source group, the attempt whose slots the entry takes over
 * @param commands RESP commands that do not depend on an earlier SELECT; may be empty
 */
public record GroupChange(
        long index, long logMillis, long fencedBefore, Map<Integer, Long> awaited, ByteBuffer commands) {
    int encodedBytes() {
        return 3 * Long.BYTES
                + 2 * Integer.BYTES
                + awaited.size() * (Integer.BYTES + Long.BYTES)
                + commands.remaining();
    }

    void encode(ByteBuffer into) {
        into.putLong(index).putLong(logMillis).putLong(fencedBefore).putInt(awaited.size());
        awaited.forEach((source, attempt) -> into.putInt(source).putLong(attempt));
        into.putInt(commands.remaining()).put(commands.duplicate());
    }

    static GroupChange decode(ByteBuffer from) {
        long index = from.getLong();
        long logMillis = from.getLong();
        long fencedBefore = from.getLong();
        Map<Integer, Long> awaited = new TreeMap<>();
        for (int left = from.getInt(); left > 0; left--) {
            awaited.put(from.getInt(), from.getLong());
        }
        int length = from.getInt();
        ByteBuffer commands = from.slice(from.position(), length);
        from.position(from.position() + length);
        return new GroupChange(index, logMillis, fencedBefore, awaited, commands);
    }

    void writeCommands(OutputStream into) throws IOException {
        into.write(commands.array(), commands.arrayOffset() + commands.position(), commands.remaining());
    }
}
