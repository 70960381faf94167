package dev.balsa.node.reshard;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.series.SeriesLinks;
import dev.balsa.node.command.stream.StreamTrim;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 * The target has the same value and executes with the source's time, so most commands are forwarded unchanged. However,
 * it has none of the other keys, and it stores the value in different internal nodes and in a different order:
 *
 *     LMOVE a key LEFT RIGHT          RPUSH key <the returned element>
 *     BLPOP a key 0                   LPOP key 1
 *     SPOP key 2                      SREM key <the returned members>
 *     XADD key MAXLEN ~ 1000 * f v    XADD key MAXLEN <the resulting length> * f v
 */

/**
 * Rewrites the effect of a command on one value as a command on that key alone. Used immediately after the command has
 * run, on the group's event loop.
 */
final class OneKeyCommand {
    private static final List<byte[]> NOTHING = List.of();

    private final Command command;
    private final Call call;
    private final Args args;
    private final RespWriter reply;
    private final int replyFrom;
    private final byte[] key;

    /** @param replyFrom the offset of the command's reply */
    OneKeyCommand(Command command, Call call, int replyFrom, byte[] key) {
        this.command = command;
        this.call = call;
        this.args = call.args();
        this.reply = call.reply();
        this.replyFrom = replyFrom;
        this.key = key;
    }

    /**
     * Returns the rewritten command: empty if at most the expiry time has changed, null if there is no equivalent.
     *
     * @param before the value's size before the command; {@code after} is its size afterwards
     */
    @Nullable
    List<byte[]> words(long before, long after) {
        long taken = before - after;
        String word = command.word();
        return switch (word) {
            case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST", "GETEX" -> NOTHING;
            case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX" -> popped(word.substring(1), taken);
            case "LMPOP", "ZMPOP" -> popped(side(2 + (int) args.number(1)), taken);
            case "BLMPOP", "BZMPOP" -> popped(side(3 + (int) args.number(2)), taken);
            case "LMOVE", "BLMOVE" -> moved(side(3), args.is(4, "LEFT") ? "LPUSH" : "RPUSH", taken);
            case "RPOPLPUSH", "BRPOPLPUSH" -> moved("RPOP", "LPUSH", taken);
            case "SMOVE" -> taken == 0 ? NOTHING : RequestBytes.words(taken > 0 ? "SREM" : "SADD", key, args.copy(3));
            case "SPOP" -> taken == 0 ? NOTHING : withReplied("SREM");
            case "XADD", "XTRIM" -> StreamTrim.withExactLength(call, after);
            case "XREADGROUP" -> readGroup();
            case "XCLAIM", "XAUTOCLAIM", "XDELEX", "XACKDEL", "HGETDEL", "HSETEX" -> asSent();
            case "TS.MADD" -> ownSamples();
            case "SORT" -> null;
            default ->
                command.export() == Export.AS_SENT
                                && !command.runsScript()
                                && namesNoOtherKey()
                                && !InternalCommand.isInternal(command.spec().name())
                        ? asSent()
                        : null;
        };
    }

    private List<byte[]> asSent() {
        return RequestBytes.words(args);
    }

    private boolean isKey(int i) {
        return Arrays.equals(key, 0, key.length, args.array(), args.offset(i), args.offset(i) + args.length(i));
    }

    private boolean namesNoOtherKey() {
        boolean[] other = {false};
        return SpecTable.keys(command.spec(), args, i -> other[0] |= !isKey(i)) > 0 && !other[0];
    }

    /** The pop command for the side that argument {@code i} names. */
    private String side(int i) {
        return args.is(i, "LEFT") ? "LPOP" : args.is(i, "RIGHT") ? "RPOP" : args.is(i, "MIN") ? "ZPOPMIN" : "ZPOPMAX";
    }

    private List<byte[]> popped(String pop, long count) {
        return count == 0 ? NOTHING : RequestBytes.words(pop, key, count);
    }

    private @Nullable List<byte[]> moved(String pop, String push, long taken) {
        if (isKey(1) && isKey(2)) {
            return RequestBytes.words(
                    "LMOVE", key, key, pop.equals("LPOP") ? "LEFT" : "RIGHT", push.equals("LPUSH") ? "LEFT" : "RIGHT");
        }
        return taken >= 0 ? popped(pop, taken) : withReplied(push);
    }

    /** Returns a command with the elements of the reply, or null if the reply was not kept. */
    private @Nullable List<byte[]> withReplied(String word) {
        if (!reply.isInArray()) {
            return null;
        }
        List<byte[]> words = RequestBytes.words(word, key);
        RespReply replied = RespReply.parse(reply.array(), replyFrom, reply.length());
        List<RespReply> elements = switch (replied) {
            case RespReply.Array(List<RespReply> items) -> items;
            case RespReply.SetOf(List<RespReply> items) -> items;
            default -> List.of(replied);
        };
        for (RespReply element : elements) {
            if (!(element instanceof RespReply.Bulk(byte[] bytes))) {
                return null;
            }
            words.add(bytes);
        }
        return words;
    }

    /** Returns null if a compaction rule may have changed the series too. */
    private @Nullable List<byte[]> ownSamples() {
        List<byte[]> words = RequestBytes.words("TS.MADD");
        for (int i = 1; i < args.count(); i += 3) {
            words.addAll(isKey(i) ? RequestBytes.words(key, args.copy(i + 1), args.copy(i + 2)) : NOTHING);
        }
        return SeriesLinks.isDestination(call.db(), call.db().find(key, 0, key.length)) ? null : words;
    }

    private List<byte[]> readGroup() {
        List<Integer> keys = new ArrayList<>();
        SpecTable.keys(command.spec(), args, keys::add);
        List<Integer> own = keys.stream().filter(this::isKey).toList();
        List<byte[]> words = RequestBytes.words(asSent().subList(0, keys.getFirst()));
        own.forEach(_ -> words.add(key));
        own.forEach(i -> words.add(args.copy(i + keys.size())));
        return words;
    }
}
