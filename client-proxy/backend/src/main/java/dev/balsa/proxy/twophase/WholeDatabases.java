package dev.balsa.proxy.twophase;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.TransactionMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.twophase.CrossGroupCommand.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/*
 * While a transaction runs, the keys that it names are in the coordinator group and count in that group's reply. All
 * other keys of a participant stay in place, and only FLUSHDB, FLUSHALL and SWAPDB change them. Their share of DBSIZE,
 * KEYS, SCAN and RANDOMKEY is therefore read in advance, from the database whose contents the step will see after the
 * preceding flushes and swaps.
 */

/** Reads the participants' share of commands on whole databases while those groups are locked. Used once. */
final class WholeDatabases {
    private static final int EMPTY = -1;
    private static final Set<String> READS = Set.of("dbsize", "keys", "scan", "randomkey");

    private final GroupClient client;
    private final CrossGroupCommand command;
    private final Set<byte[]> named = new TreeSet<>(Arrays::compare);
    /** Indexed by step number. */
    private final Map<Integer, Found> found = new HashMap<>();

    private int unanswered = 1;
    private long ownedSlots;
    private String error = "";
    private Runnable whenRead = () -> {};

    /** The merged replies of the groups to one command. */
    private static final class Found {
        private final List<byte[]> keys = new ArrayList<>();
        private long count;
        /** The lowest cursor at which a group continues; 0 if all groups have finished. */
        private long cursor;

        void add(String name, byte[] reply) {
            switch (name) {
                case "dbsize" -> count += ReplyBytes.number(reply, 0);
                case "keys" -> keys.addAll(ReplyBytes.bulks(reply, 0));
                case "scan" -> {
                    int at = ReplyBytes.lineEnd(reply, 0);
                    long next = Long.parseLong(new String(ReplyBytes.bulk(reply, at), StandardCharsets.US_ASCII));
                    cursor = cursor == 0 || next != 0 && next < cursor ? next : cursor;
                    keys.addAll(ReplyBytes.bulks(reply, ReplyBytes.elementEnd(reply, at)));
                }
                default -> {
                    if (!ReplyBytes.isNil(reply, 0)) {
                        keys.add(ReplyBytes.bulk(reply, 0));
                    }
                }
            }
        }

        void write(String name, RespWriter out) {
            if (name.equals("dbsize")) {
                out.integer(count);
            } else if (!name.equals("randomkey")) {
                if (name.equals("scan")) {
                    out.array(2);
                    out.bulk(cursor);
                    // Keys beyond the cursor are returned by a later call.
                    keys.removeIf(key -> cursor != 0 && Slots.slot(key, 0, key.length) > Slots.ofCursor(cursor));
                }
                out.array(keys.size());
                keys.forEach(out::bulk);
            } else if (keys.isEmpty()) {
                out.nil();
            } else {
                out.bulk(keys.get(ThreadLocalRandom.current().nextInt(keys.size())));
            }
        }
    }

    WholeDatabases(GroupClient client, CrossGroupCommand command) {
        this.client = client;
        this.command = command;
    }

    /**
     * Reads from the participants, and checks that they and the coordinator own each slot once.
     *
     * @param participants the participants, each with the keys that the transaction names
     * @param values the values of those keys, as returned by the participants
     */
    void read(
            int coordinator,
            Map<Integer, Set<byte[]>> participants,
            List<byte[]> values,
            Runnable then,
            Consumer<String> failed) {
        participants.values().forEach(named::addAll);
        whenRead = () -> {
            if (error.isEmpty() && ownedSlots == Slots.COUNT) {
                then.run();
            } else {
                failed.accept(error.isEmpty() ? OwnedSlots.MIGRATING : error);
            }
        };
        countSlots(coordinator);
        participants.keySet().forEach(this::countSlots);
        int[] origins = IntStream.range(0, client.limits().databases()).toArray();
        long[] remote = new long[origins.length];
        for (int at = 0; at < values.size(); at += TransactionMessages.VALUE_WORDS) {
            int database = Integer.parseInt(new String(values.get(at), StandardCharsets.US_ASCII));
            if (database < remote.length) {
                remote[database]++;
            }
        }
        for (int i = 0; i < command.steps().size(); i++) {
            Step step = command.steps().get(i);
            int origin = origins[step.database()];
            if (READS.contains(step.entry().name()) && origin != EMPTY) {
                Found into = found.computeIfAbsent(i, _ -> new Found());
                into.count = -remote[origin];
                participants
                        .keySet()
                        .forEach(participant ->
                                peek(participant, origin, step.entry().name(), step.args(), into));
            }
            follow(step, origins);
        }
        answered();
    }

    private void countSlots(int group) {
        unanswered++;
        client.ask(group, InternalCommand.OWNED_SLOTS.words(), reply -> {
            if (reply[0] == '-') {
                error = ReplyBytes.errorLine(reply);
            } else {
                ownedSlots += OwnedSlots.count(reply, group, client.slots());
            }
            answered();
        });
    }

    /** Tracks which database holds each original database's keys after a step. */
    private static void follow(Step step, int[] origins) {
        Args args = step.args();
        boolean flushes = args.count() == 1 || args.count() == 2 && (args.is(1, "SYNC") || args.is(1, "ASYNC"));
        String name = step.entry().name();
        if (flushes && name.equals("flushall")) {
            Arrays.fill(origins, EMPTY);
        } else if (flushes && name.equals("flushdb")) {
            origins[step.database()] = EMPTY;
        } else if (name.equals("swapdb")
                && Math.min(args.number(1), args.number(2)) >= 0
                && Math.max(args.number(1), args.number(2)) < origins.length) {
            int first = origins[(int) args.number(1)];
            origins[(int) args.number(1)] = origins[(int) args.number(2)];
            origins[(int) args.number(2)] = first;
        }
    }

    private void peek(int participant, int database, String name, Args args, Found into) {
        List<byte[]> words = InternalCommand.TXN_READ.words();
        words.addAll(RequestBytes.words(args));
        unanswered++;
        client.in(database).ask(participant, words, reply -> {
            if (reply[0] != '-') {
                into.add(name, reply);
                if (into.keys.removeIf(named::contains) && name.equals("randomkey")) {
                    // A named key may be deleted before the step runs. This case is rare in a large database.
                    peek(participant, database, "keys", Args.of("KEYS", "*"), into);
                }
            } else if (!name.equals("scan") || !ReplyBytes.errorLine(reply).startsWith("ERR")) {
                error = ReplyBytes.errorLine(reply); // The coordinator group reports wrong arguments.
            }
            answered();
        });
    }

    private void answered() {
        if (--unanswered == 0) {
            whenRead.run();
        }
    }

    /** Adds the participants' share to the reply of the coordinator group. */
    byte[] merge(byte[] reply) {
        if (command.isTransaction() && (reply[0] != '*' || ReplyBytes.isNil(reply, 0))) {
            return reply;
        }
        RespWriter out = new RespWriter(reply.length).protocol(client.protocol());
        int at = command.isTransaction() ? ReplyBytes.lineEnd(reply, 0) : 0;
        out.raw(reply, 0, at);
        for (int i = 0; i < command.steps().size(); i++) {
            byte[] own = ReplyBytes.at(reply, at);
            at += own.length;
            Found others = found.get(i);
            if (others == null || own[0] == '-') {
                out.raw(own, 0, own.length);
            } else {
                String name = command.steps().get(i).entry().name();
                others.add(name, own);
                others.write(name, out);
            }
        }
        return out.copy();
    }
}
