package dev.balsa.node.reshard;

import static dev.balsa.proto.resp.RequestBytes.words;

import dev.balsa.proto.resp.RespWriter;
import java.util.List;

/**
 * A command on a large value, as the target runs it by BALSA SLOTRUN.
 *
 * @param millis the source's time
 * @param size the value's size after the command
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record RunCommand(long millis, long size, byte[] text) {
    static RunCommand of(long millis, long size, List<byte[]> words) {
        RespWriter text = new RespWriter(64);
        text.array(words.size());
        words.forEach(text::bulk);
        return new RunCommand(millis, size, text.copy());
    }

    void addTo(List<byte[]> piece, int database) {
        piece.addAll(words(database, millis, size, text));
    }
}
