package dev.balsa.node.aof;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.memory.OutOfSpaceException;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/*
 * Redis logs the effects of commands: times are absolute, random choices are explicit, and expired keys are deleted. A
 * replay therefore yields the same values, provided that nothing expires during it (Keyspace.timeOfLoading). Old files
 * contain scripts as they were called.
 */

/** Replays the commands of an append-only file against a keyspace. Owned by the thread that owns the keyspace. */
final class AofRun {
    private static final int SLICE = 1024;
    private static final int XCLAIM_FIRST_OPTION = 6;

    private final Keyspace keyspace;
    private final Consumer<String> odd;
    private final @Nullable EntryTimes times;
    private final Args args = new Args();
    private final Args part = new Args();
    private final RespWriter reply = new RespWriter(4096);
    private final Scripting scripting = new Scripting(Commands.TABLE, Scripting.Surroundings.NONE);
    private final Call call;
    private final Call partCall;
    private int database;
    private long commands;

    /** @param odd receives a warning for each command whose result differs from that in Redis */
    AofRun(Keyspace keyspace, Consumer<String> odd, @Nullable EntryTimes times) {
        this.times = times;
        this.keyspace = keyspace;
        this.odd = odd;
        ReplicaState state = new ReplicaState(keyspace);
        call = new Call(state, args, reply, scripting);
        partCall = new Call(state, part, reply, scripting);
    }

    long commands() {
        return commands;
    }

    interface Progress {
        void moved(long offset, long commands);
    }

    /** Runs all commands. Returns the offset of a truncated final command or transaction, or -1 if there is none. */
    long run(AofReader in, Progress progress) throws IOException {
        // Redis starts each file in database 0.
        database = 0;
        while (in.next(args)) {
            if (args.is(0, "MULTI")) {
                long from = in.offset();
                List<Args> queued = new ArrayList<>();
                if (!queues(in, queued)) {
                    return from;
                }
                for (Args one : queued) {
                    part.reset(one.array());
                    for (int i = 0; i < one.count(); i++) {
                        part.add(one.offset(i), one.length(i));
                    }
                    part.span(one.start(), one.end());
                    run(in, part, partCall);
                }
            } else if (args.count() > 0) {
                run(in, args, call);
            }
            if (commands % SLICE == 0) {
                progress.moved(in.offset(), commands);
            }
        }
        return in.isTorn() ? in.offset() : -1;
    }

    /** Queues the commands up to EXEC. Returns false if the file ends first. */
    private boolean queues(AofReader in, List<Args> queued) throws IOException {
        while (in.next(args)) {
            if (args.is(0, "EXEC")) {
                return true;
            }
            queued.add(args.copy());
        }
        return false;
    }

    private void run(AofReader in, Args words, Call on) throws IOException {
        commands++;
        if (words.is(0, "SELECT") && words.count() == 2) {
            select(in, words.text(1));
            return;
        }
        SlotsEmptied emptied = SlotsEmptied.of(words);
        if (emptied != null) {
            emptied.run(keyspace);
            return;
        }
        SlotsArrived arrived = SlotsArrived.of(words);
        if (arrived != null) {
            arrived.run(keyspace);
            return;
        }
        Command command = Commands.TABLE.find(words);
        if (command == null) {
            throw in.problem("unknown command '" + shown(words) + "'");
        }
        if (command.isServedElsewhere()) {
            return; // It changes no data.
        }
        if (!command.spec().accepts(words.count())) {
            throw in.problem("wrong number of arguments for '" + shown(words) + "'");
        }
        keyspace.timeOfLoading(
                Math.max(deliveryTime(words), times == null ? System.currentTimeMillis() : times.latest(in.offset())));
        if (times != null && command.spec().doc().group().equals("hash")) {
            List<byte[]> named =
                    IntStream.range(2, words.count()).mapToObj(words::copy).toList();
            keyspace.database(database).hashes().removeExpired(words.copy(1), named, times.earliest(in.offset()));
        }
        reply.reset();
        try {
            command.run(on.next(database, commands));
        } catch (OutOfSpaceException e) {
            throw in.problem("the data does not fit: " + e.getMessage());
        }
        if (reply.length() > 0 && reply.array()[0] == '-') {
            odd.accept("the command '" + shown(words) + "' at byte " + in.offset() + " was refused: "
                    + new String(reply.array(), 1, reply.length() - 3, StandardCharsets.ISO_8859_1));
        }
        keyspace.tier().settle(0);
        keyspace.reclaim(SLICE);
        keyspace.tier().relieve(null);
    }

    /** XCLAIM replaces a TIME in the future, but the clock of the log's server may have been ahead of this one. */
    private static long deliveryTime(Args words) {
        for (int i = XCLAIM_FIRST_OPTION; i + 1 < words.count() && words.is(0, "XCLAIM"); i++) {
            if (words.is(i, "TIME") && words.text(i + 1).matches("[0-9]{1,15}")) {
                return Long.parseLong(words.text(i + 1));
            }
        }
        return 0;
    }

    private void select(AofReader in, String index) throws IOException {
        int chosen = index.matches("[0-9]{1,6}") ? Integer.parseInt(index) : Integer.MAX_VALUE;
        if (chosen >= keyspace.databases()) {
            throw in.problem(
                    "database " + index + " is out of range: the limit is " + keyspace.databases() + " databases");
        }
        database = chosen;
    }

    /** Returns the command name and key, for messages. */
    private static String shown(Args words) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(2, words.count()); i++) {
            String word = words.text(i).replaceAll("[^ -~]", "?");
            text.append(i == 0 ? "" : " ").append(word.length() > 64 ? word.substring(0, 64) + "..." : word);
        }
        return text.toString();
    }
}
