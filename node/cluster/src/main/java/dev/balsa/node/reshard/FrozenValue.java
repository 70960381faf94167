package dev.balsa.node.reshard;

import static dev.balsa.proto.resp.RequestBytes.words;

import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.command.server.SlotRunCommand;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.reshard.ChangedKeys.Name;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A point-in-time view of a large value. Created on the group's event loop; read by any single thread while the view is
 * open.
 */
final class FrozenValue {
    private final Name name;
    private final KeyPieces.Value value;
    private final long millis;

    /** Receives the arguments that follow the header of BALSA SLOTRUN. */
    @FunctionalInterface
    interface Sink {
        void piece(List<byte[]> commands) throws IOException, InterruptedException;
    }

    FrozenValue(Name name, EntryView entry, long millis) {
        this.name = name;
        this.value = KeyPieces.Value.of(entry);
        this.millis = millis;
    }

    /** Emits the commands that recreate the value, without its expiry time. */
    void send(int pieceBytes, Sink sink) throws IOException, InterruptedException {
        byte[] key = name.key();
        sink.piece(piece(List.of(words("UNLINK", key)), SlotRunCommand.ANY_SIZE));
        KeyPieces.make(value, key, pieceBytes, (commands, size) -> {
            try {
                sink.piece(piece(commands.stream().map(List::of).toList(), size));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        });
    }

    private List<byte[]> piece(List<List<byte[]>> commands, long size) {
        List<byte[]> piece = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            RunCommand.of(millis, i == commands.size() - 1 ? size : SlotRunCommand.ANY_SIZE, commands.get(i))
                    .addTo(piece, name.database());
        }
        return piece;
    }
}
