package dev.balsa.node.cli.data;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.reshard.KeyPieces;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/*
 *     WATCH t, LLEN t                              as long as before this piece? as long as after it?
 *     MULTI, RPUSH t ..., PEXPIRE t 1 hour, EXEC   only if nothing has changed t meanwhile
 *     ...
 *     MULTI, PERSIST t, RENAME t key, EXEC
 *
 * So a piece whose reply was lost is never added twice, also if it arrives late, and nobody sees half a value. What an
 * import leaves behind that is ended meanwhile dies within the hour; the next one begins that key again.
 */

/** Brings one large value over in pieces, under another name until it is whole. Used by one thread. */
final class LargeKeyImport {
    private static final String ABANDONED_MILLIS = "3600000";
    private static final int ATTEMPTS = 5;

    private final ImportLink link;
    private final FieldExpiryShift fields;
    private final EntryView entry;
    private final byte[] key;
    private final byte[] name;
    private final byte[] sizeCommand;
    private final byte[] deadline;
    private final boolean replace;
    private long size;

    /** Somebody else has changed what is being built. */
    private static final class ChangedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param deadline of the key, as RESTORE takes it */
    LargeKeyImport(ImportLink link, EntryView entry, byte[] key, byte[] deadline, FieldExpiryShift fields,
            boolean replace) {
        this.fields = fields;
        this.deadline = deadline;
        this.link = link;
        this.entry = entry;
        this.key = key;
        this.replace = replace;
        name = besides(key);
        sizeCommand = KeyPieces.sizeCommand(entry.type());
    }

    /** False if the key was there already and is to be left alone. */
    boolean run() throws IOException {
        for (int i = 0; i < ATTEMPTS; i++) {
            if (!replace && number(word("EXISTS"), key) > 0) {
                return false;
            }
            number(word("DEL"), name);
            size = 0;
            try {
                KeyPieces.make(entry, name, this::add);
                return finish();
            } catch (ChangedException e) {
                // From the beginning.
            }
        }
        throw new UserError("somebody else changes the key '" + new String(name, StandardCharsets.ISO_8859_1)
                + "', which this import needs for itself: is another one running?");
    }

    private long number(byte[]... command) throws IOException {
        return link.run((client, _) -> {
            client.send(command);
            return ((RespReply.Int) ImportLink.good(client.receive())).value();
        });
    }

    private void add(List<byte[][]> commands, long after) throws IOException {
        List<byte[][]> all = new ArrayList<>(commands.stream().map(fields::command).toList());
        all.add(new byte[][] {word("PEXPIRE"), name, word(ABANDONED_MILLIS)});
        link.run((client, repeated) -> {
            long now = watch(client);
            boolean done = repeated && now == after && after != size;
            if (!done) {
                if (size != KeyPieces.ANY_SIZE && now != size) {
                    throw new ChangedException();
                }
                for (RespReply reply : exec(client, all)) {
                    ImportLink.good(reply);
                }
            }
            return done;
        });
        size = after;
    }

    private boolean finish() throws IOException {
        List<byte[][]> last = List.of(
                entry.expireAtMillis() == 0 ? new byte[][] {word("PERSIST"), name}
                        : new byte[][] {word("PEXPIREAT"), name, deadline},
                new byte[][] {word(replace ? "RENAME" : "RENAMENX"), name, key});
        boolean moved = link.run((client, repeated) -> {
            long now = watch(client);
            if (repeated && now == 0 && size != 0) {
                return true; // It was moved, and the reply was lost.
            }
            if (size != KeyPieces.ANY_SIZE && now != size) {
                throw new ChangedException();
            }
            RespReply reply = exec(client, last).getLast();
            if (reply instanceof RespReply.Error(String line) && line.equals("ERR no such key")) {
                return true; // Its time was over.
            }
            return !(ImportLink.good(reply) instanceof RespReply.Int(long one)) || one == 1;
        });
        if (!moved) {
            number(word("DEL"), name);
        }
        return moved;
    }

    /** Watches the name; returns how large the value under it is. */
    private long watch(RespClient client) throws IOException {
        client.send(word("WATCH"), name);
        client.send(sizeCommand, name);
        RespReply watched = client.receive();
        RespReply answer = client.receive();
        ImportLink.good(watched);
        return ((RespReply.Int) ImportLink.good(answer)).value();
    }

    private static List<RespReply> exec(RespClient client, List<byte[][]> commands) throws IOException {
        client.send(word("MULTI"));
        for (byte[][] command : commands) {
            client.send(command);
        }
        client.send(word("EXEC"));
        String refused = "";
        for (int i = 0; i <= commands.size(); i++) {
            if (client.receive() instanceof RespReply.Error(String line) && refused.isEmpty()) {
                refused = line;
            }
        }
        RespReply reply = client.receive();
        if (!refused.isEmpty()) {
            ImportLink.refuse(refused);
        }
        if (ImportLink.good(reply) instanceof RespReply.Array(List<RespReply> replies)) {
            return replies;
        }
        throw new ChangedException();
    }

    /** Another name in the slot of the key, the same each time. */
    private static byte[] besides(byte[] key) {
        int slot = Slots.slot(key, 0, key.length);
        int number = 0;
        byte[] tag = word("0");
        while (Slots.slot(tag, 0, tag.length) != slot) {
            tag = word(Integer.toString(++number));
        }
        byte[] head = word("balsa-import:{" + number + "}:");
        byte[] name = new byte[head.length + key.length];
        System.arraycopy(head, 0, name, 0, head.length);
        System.arraycopy(key, 0, name, head.length, key.length);
        return name;
    }

    private static byte[] word(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
