package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Execution;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.state.SourcePosition;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 * The migration tool forwards the commands of a source server. The group records its replication offset, so the tool
 * can safely resend anything whose outcome it does not know:
 *
 *     BALSA FOLLOW key BEGIN before id      start, or switch to another source; deletes all keys
 *     BALSA APPLY  key id from  end database words word ...  end database words word ...
 *     BALSA FOLLOW key MOVE id offset id offset ...         keep the data and continue from one or more new positions:
 *                                                           a Redis Cluster has one stream per master
 *     BALSA FOLLOW key END id                               allow client writes and resume expiry
 *     BALSA FOLLOW key VALUE database                       read the key as the source's commands see it
 *
 * The key selects the group. Each command except VALUE replies with the group's position.
 */

/** The commands with which `balsa migrate` makes a group replicate another server. Stateless. */
public final class SourceCommands {
    /** A member of an older release would not know these commands, and its data would diverge. */
    static final Row FOLLOW = write("follow", -4, SourceCommands::follow, NOSCRIPT, NO_MULTI)
            .of("server")
            .key("RW UPDATE", 2)
            .silent()
            .internal()
            .requires(Feature.FOLLOW)
            .doc("7.2.0", "O(1)", "Starts or stops the replication of another server into a group.");

    static final Row APPLY = write("apply", -5, SourceCommands::apply, NOSCRIPT, NO_MULTI, DENYOOM)
            .of("server")
            .key("RW UPDATE", 2)
            .silent()
            .internal()
            .doc("7.2.0", "depends on the commands", "Applies commands from the server that a group replicates.");

    /**
     * Represents a flush on one master of a Redis Cluster, whose slots differ from this group's. The arguments are
     * FLUSHALL or FLUSHDB, and the slots.
     */
    public static final String EMPTY = "BALSA-EMPTY";

    private static final int REPLY_BYTES_MAX = 1 << 16;
    private static final int FIRST = 5;

    private SourceCommands() {}

    // BALSA FOLLOW key BEGIN before id | MOVE id offset id offset ... | END id | VALUE database | WHERE
    private static void follow(Call call) {
        Args args = call.args();
        SourcePosition source = call.state().source();
        long now = call.nowMillis();
        int replied = call.reply().length();
        if (args.is(3, "VALUE") && args.count() == 5) {
            value(call, now);
            return;
        }
        if (args.is(3, "BEGIN") && args.count() == 6) {
            if (call.state().slots().isMigrating()) {
                call.reply().error("ERR a slot migration is in progress; wait for it, or run 'balsa cluster cancel'");
                return;
            }
            if (args.is(4, "-") ? !source.isFollowed() : source.find(args.text(4)) != null) {
                begin(call, args.text(5));
            } else if (source.find(args.text(5)) == null) {
                call.reply().error("ERR another migration is already running on this group");
                return;
            }
        } else if (args.is(3, "MOVE") && args.count() >= 8 && args.count() % 2 == 0) {
            if (!moves(call, source)) {
                return;
            }
        } else if (args.is(3, "END") && args.count() == 5) {
            if (source.find(args.text(4)) != null) {
                source.end();
            }
        } else if (!args.is(3, "WHERE") || args.count() != 4) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        call.keyspace().time(now, now);
        call.reply().truncate(replied);
        call.reply().array(source.isFollowed() ? source.streams().size() * 3L : 3);
        for (SourcePosition.Stream stream : source.streams()) {
            call.reply().bulk(stream.id());
            call.reply().integer(stream.offset());
            call.reply().integer(stream.database());
        }
        if (!source.isFollowed()) {
            call.reply().bulk("");
            call.reply().integer(0);
            call.reply().integer(0);
        }
    }

    /** Returns whether the group is at the new position; otherwise an error has been written. */
    private static boolean moves(Call call, SourcePosition source) {
        Args args = call.args();
        List<String> ids = new ArrayList<>();
        List<Long> offsets = new ArrayList<>();
        for (int i = 4; i < args.count(); i += 2) {
            if (!call.readsInteger(i + 1)) {
                return false;
            }
            ids.add(args.text(i));
            offsets.add(call.number());
        }
        SourcePosition.Stream from = source.find(ids.removeFirst());
        long offset = offsets.removeFirst();
        if (from != null && from.offset() == offset) {
            source.replace(from, ids, offsets);
        } else if (source.find(ids.getFirst()) == null) {
            call.reply().error("ERR the group is not at the expected replication offset");
            return false;
        }
        return true;
    }

    /** Replies with the DUMP payload and the expiry time, even if that has passed: the source may have extended it. */
    private static void value(Call call, long now) {
        if (!call.readsRange(4, 0, call.keyspace().databases() - 1L, null)) {
            return;
        }
        Database database = call.keyspace().database((int) call.number());
        call.keyspace().timeOfLoading(now);
        long ref = database.find(
                call.args().array(), call.args().offset(2), call.args().length(2));
        call.reply().array(2);
        if (ref == Keyspace.MISSING) {
            call.reply().nil();
            call.reply().integer(0);
        } else {
            call.replyPayload(DumpPayload.dump(database, ref, call.reply().most()));
            call.reply().integer(database.expireAtMillis(ref));
        }
        call.keyspace().time(now, now);
    }

    private static void begin(Call call, String id) {
        call.state().waiters().endAll(Waiters.End.TERM);
        for (Args all : List.of(Args.of("FLUSHALL"), Args.of("FUNCTION", "FLUSH"))) {
            Command flush = call.context().commands().find(all);
            if (flush != null) {
                // Run as a command, so that it appears in this group's change stream.
                Execution.run(flush, call.with(all));
            }
        }
        call.state().source().begin(id);
    }

    // BALSA APPLY key id from [end database words word ...]: commands at or before the group's offset are skipped.
    private static void apply(Call call) {
        Args args = call.args();
        SourcePosition.Stream source = call.state().source().find(args.text(3));
        if (source == null) {
            call.reply().error(ErrorCode.NOT_FOLLOWING.line());
            return;
        }
        if (!call.readsInteger(4)) {
            return;
        }
        if (call.number() > source.offset()) {
            call.reply().error("ERR the group lacks what is before: it is at " + source.offset());
            return;
        }
        long now = call.nowMillis();
        // Keys past their expiry time stay visible, because the source may extend their TTL.
        call.keyspace().timeOfLoading(now);
        String problem = applyAll(call, source);
        call.keyspace().time(now, now);
        if (problem != null) {
            call.reply().error("ERR replication stopped at offset " + source.offset() + ": " + problem);
        } else {
            call.reply().integer(source.offset());
        }
    }

    private static @Nullable String applyAll(Call call, SourcePosition.Stream source) {
        Args all = call.args();
        Args words = new Args();
        Call inner = new Call(call.state(), words, new RespWriter(256).limit(REPLY_BYTES_MAX), call.context());
        int next = FIRST;
        for (int i = FIRST; i < all.count(); i = next) {
            if (i + 2 >= all.count()) {
                return "malformed batch";
            }
            long end = all.number(i);
            int database = (int) all.number(i + 1);
            int count = (int) all.number(i + 2);
            next = i + 3 + count;
            if (end < 0 || database < 0 || database >= call.keyspace().databases() || count < 0 || next > all.count()) {
                return database >= call.keyspace().databases() ? "there is no database " + database : "malformed batch";
            }
            if (end <= source.offset()) {
                continue;
            }
            words.reset(all.array());
            for (int word = i + 3; word < next; word++) {
                words.add(all.offset(word), all.length(word));
            }
            String problem = count == 0 ? null : run(inner.next(database, Transaction.seedOf(call.seed(), i)));
            if (problem != null) {
                return problem;
            }
            source.moveTo(end, database);
        }
        return null;
    }

    private static @Nullable String run(Call inner) {
        if (inner.args().count() == 3 && inner.args().is(0, EMPTY)) {
            empty(inner, Slots.parse(inner.args().text(2)), inner.args().is(1, "FLUSHALL"));
            return null;
        }
        Command command = Transaction.find(inner.context().commands(), inner.args(), false);
        if (command == null) {
            return "unsupported command '" + inner.cText(0) + "'";
        }
        RespWriter reply = inner.reply();
        reply.reset();
        inner.keyspace().withoutBudget(() -> Execution.run(command, inner));
        inner.state().markReadyKeys();
        boolean failed = !reply.isLost() && reply.length() > 0 && reply.array()[0] == '-';
        return failed
                ? "'" + inner.cText(0) + "' failed: "
                        + new String(reply.array(), 1, reply.length() - 3, StandardCharsets.ISO_8859_1)
                : null;
    }

    /** Applies a flush of one cluster master as one DEL per slot, so that it appears in this group's change stream. */
    private static void empty(Call call, BitSet slots, boolean all) {
        Command delete = call.context().commands().find(Args.of("DEL", ""));
        if (delete == null) {
            return;
        }
        for (int i = 0; i < call.keyspace().databases(); i++) {
            Database database = call.keyspace().database(i);
            for (int slot = slots.nextSetBit(0);
                    slot >= 0 && (all || i == call.databaseIndex());
                    slot = slots.nextSetBit(slot + 1)) {
                List<byte[]> keys = new ArrayList<>();
                database.scanSlot(slot, Integer.MAX_VALUE, ref -> keys.add(database.key(ref)));
                if (!keys.isEmpty()) {
                    keys.sort(Arrays::compareUnsigned);
                    keys.addFirst(new byte[] {'D', 'E', 'L'});
                    Execution.run(
                            delete,
                            call.with(Args.of(keys.toArray(byte[][]::new))).next(i, call.seed()));
                }
            }
        }
    }
}
