package dev.balsa.node.cli.data;

import static dev.balsa.node.command.pieces.KeyPieces.word;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.engine.EntryView;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/*
 *     WATCH t, LLEN t                              the length shows whether this piece was added
 *     MULTI, RPUSH t ..., PEXPIRE t 1 hour, EXEC   only if t is unchanged since WATCH
 *     ...
 *     MULTI, PERSIST t, RENAME t key, EXEC
 *
 * A piece whose reply was lost is thus never added twice, even if it arrives late, and clients never see a partial
 * value. The temporary key of an interrupted import expires within an hour; the next import restarts that key.
 */

/** Imports one large value in pieces, under a temporary name until it is complete. Used by one thread. */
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

    /** Another client has modified the temporary key. */
    private static final class ChangedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param deadline the key's expiry time, as an argument for RESTORE */
    LargeKeyImport(
            ImportLink link, EntryView entry, byte[] key, byte[] deadline, FieldExpiryShift fields, boolean replace) {
        this.fields = fields;
        this.deadline = deadline;
        this.link = link;
        this.entry = entry;
        this.key = key;
        this.replace = replace;
        name = besides(key);
        sizeCommand = KeyPieces.sizeCommand(entry);
    }

    /** Returns false if the key already exists and must not be overwritten. */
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
                // Start over.
            }
        }
        throw new UserError("another client keeps modifying the temporary key '"
                + new String(name, StandardCharsets.ISO_8859_1) + "': is another import running?");
    }

    private long number(byte[]... command) throws IOException {
        return link.run((client, _) -> {
            client.send(command);
            return ((RespReply.Int) ImportLink.good(client.receive())).value();
        });
    }

    private void add(List<byte[][]> commands, long after) throws IOException {
        List<byte[][]> all =
                new ArrayList<>(commands.stream().map(fields::command).toList());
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
                entry.expireAtMillis() == 0
                        ? new byte[][] {word("PERSIST"), name}
                        : new byte[][] {word("PEXPIREAT"), name, deadline},
                new byte[][] {word(replace ? "RENAME" : "RENAMENX"), name, key});
        boolean moved = link.run((client, repeated) -> {
            long now = watch(client);
            if (repeated && now == 0 && size != 0) {
                return true; // The rename succeeded, but its reply was lost.
            }
            if (size != KeyPieces.ANY_SIZE && now != size) {
                throw new ChangedException();
            }
            RespReply reply = exec(client, last).getLast();
            if (reply instanceof RespReply.Error(String line) && line.equals("ERR no such key")) {
                return true; // The key has already expired.
            }
            return !(ImportLink.good(reply) instanceof RespReply.Int(long one)) || one == 1;
        });
        if (!moved) {
            number(word("DEL"), name);
        }
        return moved;
    }

    /** Watches the temporary key, and returns the size of its value. */
    private long watch(RespClient client) throws IOException {
        client.send(word("WATCH"), name);
        client.send(sizeCommand, name);
        RespReply watched = client.receive();
        RespReply answer = client.receive();
        ImportLink.good(watched);
        // The payload of a module value has become that value.
        return entry.type() == ValueType.MODULE
                        && answer instanceof RespReply.Error(String line)
                        && line.startsWith("WRONGTYPE")
                ? KeyPieces.ANY_SIZE
                : ((RespReply.Int) ImportLink.good(answer)).value();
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

    /** Returns a deterministic temporary name in the same slot as the key. */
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
}
