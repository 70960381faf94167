package dev.balsa.node.command.script;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.node.lua.LuaState;
import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Numbers;
import dev.balsa.node.state.Scripts;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RedisDouble;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Support for commands called by scripts: argument conversion, admission checks, and the commands that need no
 * keyspace. Stateless.
 */
final class ScriptCall {
    /** The base cost of a command in instructions: about a microsecond. */
    static final int COST = 100;

    private static final double EXACT = 1e15;
    private static final int PRECISION = 17;
    private static final String WORDS = "Lua redis lib command arguments must be strings or integers";

    private ScriptCall() {}

    /**
     * Converts Lua values to the arguments of a request. Returns the error, or null on success.
     *
     * @param redis72 whether numbers are formatted with the fewest digits, as in Redis 7.2, or with 17
     */
    static @Nullable String arguments(LuaState x, Object[] values, Args into, boolean redis72) {
        if (values.length == 0) {
            return "Please specify at least one argument for this redis lib call";
        }
        long length = 0;
        byte[][] words = new byte[values.length][];
        for (int i = 0; i < words.length; i++) {
            byte[] word = word(values[i], redis72);
            if (word == null) {
                return WORDS;
            }
            words[i] = word;
            length += word.length;
        }
        x.budget().checkString(length);
        x.budget().step(length >> 6);
        byte[] all = into.array().length >= length && into.array().length <= Math.max(1024, 4 * length)
                ? into.array()
                : new byte[(int) Math.max(256, length + length / 2)];
        into.reset(all);
        int at = 0;
        for (byte[] word : words) {
            System.arraycopy(word, 0, all, at, word.length);
            into.add(at, word.length);
            at += word.length;
        }
        return null;
    }

    private static byte @Nullable [] word(Object value, boolean redis72) {
        if (value instanceof LuaString s) {
            return s.bytes();
        }
        if (!(value instanceof Double d)) {
            return null;
        }
        if (redis72) {
            return (d == 0 ? "0" : Double.isNaN(d) ? "-nan" : RedisDouble.text(d)).getBytes(StandardCharsets.US_ASCII);
        }
        boolean whole = d == (long) (double) d && Math.abs(d) < EXACT && (d != 0 || 1 / d > 0);
        String text = whole ? Long.toString((long) (double) d) : Numbers.general(d, PRECISION, false);
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the error if this script may not call the command, otherwise null. */
    static @Nullable String refusal(ScriptRun run, @Nullable Command command, Args args) {
        if (command == null) {
            return "Unknown Redis command called from script";
        }
        if (!command.spec().accepts(args.count())) {
            return "Wrong number of args calling Redis command from script";
        }
        boolean redis72 = run.scripting().supports(Feature.REDIS_7_2);
        boolean tests = redis72
                && (command.spec().name().equals("debug|protocol")
                        || command.spec().name().equals("debug|sleep"));
        boolean current = run.scripting().supports(Feature.CURRENT_SCRIPTS);
        boolean waits = current && command.spec().name().equals("waitaof");
        if (command.spec().has(CommandFlag.NOSCRIPT) && !tests && !waits
                || InternalCommand.isInternal(command.spec().name())
                || command.isServedElsewhere() && !isServed(command) && !waits && !(redis72 && asksNode(command))
                || !redis72 && isNewInScripts(command)) {
            return "This Redis command is not allowed from script";
        }
        if (redis72
                && !current
                && command.word().startsWith("XREAD")
                && command.spec().mayWait(args)) {
            return command.spec().name() + " command is not allowed with BLOCK option from scripts";
        }
        Scripting.Rights rights = run.scripting().rights();
        String denied = rights == null ? null : denied(rights, args, run);
        if (denied != null) {
            return denied;
        }
        if (run.readOnly() && (command.spec().isWrite() || isPublish(command))) {
            return "Write commands are not allowed from read-only scripts.";
        }
        String full = run.mayTakeMemory() ? null : run.scripting().outOfMemory(command, args, run.database());
        if (full != null) {
            return "-" + full;
        }
        if (run.scripting().surroundings().ownsAll() || run.scripting().dryRun() != null) {
            return null;
        }
        byte[] key = firstKey(
                command,
                args,
                at -> !RemoteKeyRules.isHere(
                        run.state(), run.scripting(), args.array(), args.offset(at), args.length(at)));
        return key == null ? null : run.nonLocal(key);
    }

    private static @Nullable String denied(Scripting.Rights rights, Args args, ScriptRun run) {
        Scripting scripting = run.scripting();
        ClusterVersion version = scripting.version();
        // A dry run must not write to the ACL log.
        String why = scripting.dryRun() == null
                ? rights.denied(args, run.database(), version)
                : rights.allows(args, run.database(), version) ? null : "no permission";
        if (why != null) {
            return "ACL failure in script: " + why;
        }
        String problem = rights.problem(args, run.database(), run.state(), version);
        return problem == null ? null : "-" + problem;
    }

    /** Returns the first key of a command whose position satisfies the condition, or null. */
    static byte @Nullable [] firstKey(Command command, Args args, IntPredicate condition) {
        int[] first = {0};
        int keys = SpecTable.keys(command.spec(), args, at -> {
            if (first[0] == 0 && condition.test(at)) {
                first[0] = at;
            }
        });
        return keys > 0 && first[0] > 0 ? args.copy(first[0]) : null;
    }

    /** Estimates the memory that a command adds if it stores all its arguments. */
    static long storedBytes(Args args) {
        long bytes = 0;
        for (int i = 1; i < args.count(); i++) {
            bytes += MemoryAccount.ELEMENT_BYTES / 2 + args.length(i);
        }
        return bytes;
    }

    /** Returns the cost of a command in instructions, excluding its reply. Commands on a whole database cost more. */
    static long cost(Call call, Command command) {
        return command.localState() == LocalState.ALL_KEYS ? COST + call.db().size() : COST;
    }

    // -- commands that need no keyspace ---------------------------------------------------------------------------

    private static boolean isPublish(Command command) {
        return command.word().equals("PUBLISH") || command.word().equals("SPUBLISH");
    }

    /** Returns whether scripts may call the command only since Redis 7.2. */
    private static boolean isNewInScripts(Command command) {
        return switch (command.spec().name()) {
            case "blmove", "blpop", "brpop", "brpoplpush", "bzpopmax", "bzpopmin", "wait" -> true;
            default -> false;
        };
    }

    private static boolean isServed(Command command) {
        return switch (command.spec().name()) {
            case "echo", "ping", "publish", "select", "spublish", "time", "wait" -> true;
            default -> false;
        };
    }

    /** Returns whether the reply depends on the node. The leader computes it and replicates it through the log. */
    private static boolean asksNode(Command command) {
        String name = command.spec().name();
        int bar = name.indexOf('|');
        return switch (bar < 0 ? name : name.substring(0, bar)) {
            case "cluster", "command", "debug", "info", "lastsave", "lolwut", "memory", "pubsub", "slowlog" -> true;
            default -> false;
        };
    }

    /** Runs a command that needs no keyspace, the {@code number}th of the script. */
    static void elsewhere(ScriptRun run, Command command, Call call, long number, LuaState x) {
        Args args = call.args();
        RespWriter reply = call.reply();
        switch (command.spec().name()) {
            case "echo" -> reply.bulk(args, 1);
            case "ping" -> {
                if (args.count() == 1) {
                    reply.simple("PONG");
                } else if (args.count() == 2) {
                    reply.bulk(args, 1);
                } else {
                    reply.error(CommandError.arity("ping"));
                }
            }
            case "time" -> {
                reply.array(2);
                reply.bulk(call.nowMillis() / 1000);
                reply.bulk(call.nowMillis() % 1000 * 1000);
            }
            case "select" -> select(run, call);
            case "wait" -> replyWithoutWaiting(call);
            case "waitaof" -> replyWithoutSync(call);
            case "publish", "spublish" -> publish(run, command.word().equals("SPUBLISH"), call, number, x);
            default -> run.scripting().surroundings().ask(run, number, args, reply);
        }
    }

    /** The number of subscribers takes a log entry, so a script that discards it gets none. */
    private static void publish(ScriptRun run, boolean shard, Call call, long number, LuaState x) {
        Scripting.Surroundings around = run.scripting().surroundings();
        byte[] channel = call.args().copy(1);
        around.publish(shard, channel, call.args().copy(2));
        if (x.discardsResults() || !run.supports(Feature.SCRIPT_PUBLISH_COUNT)) {
            call.reply().integer(0);
            return;
        }
        byte[] agreed = run.subscriberCounts()
                .computeIfAbsent(
                        (shard ? "s" : "c") + Scripts.shaOf(channel, 0, channel.length),
                        _ -> around.leaderReply(run, number, ReplyBytes.integer(around.subscribers(shard, channel))));
        call.reply().raw(agreed, 0, agreed.length);
    }

    /** Implements WAIT. No replica has the script's writes yet, because they are propagated after it ends. */
    private static void replyWithoutWaiting(Call call) {
        if (call.readsInteger(1) && call.readsInteger(2, "ERR timeout is not an integer or out of range")) {
            if (call.number() < 0) {
                call.reply().error(CommandError.TIMEOUT_NEGATIVE);
            } else {
                call.reply().integer(0);
            }
        }
    }

    /** Implements WAITAOF. As in Redis, the script's writes count as not yet synced. */
    private static void replyWithoutSync(Call call) {
        if (call.readsWithin(1, 0, 1, "ERR value is out of range, value must between 0 and 1")
                && call.readsInteger(2)
                && call.readsInteger(3, "ERR timeout is not an integer or out of range")) {
            if (call.number() < 0) {
                call.reply().error(CommandError.TIMEOUT_NEGATIVE);
            } else {
                call.reply().array(2);
                call.reply().integer(0);
                call.reply().integer(0);
            }
        }
    }

    private static void select(ScriptRun run, Call call) {
        if (!call.readsWithin(1, 0, call.keyspace().databases() - 1, CommandError.DB_INDEX)) {
            return;
        }
        run.database((int) call.number());
        call.reply().ok();
    }

    static byte[][] copies(Args args) {
        byte[][] words = new byte[args.count()][];
        Arrays.setAll(words, args::copy);
        return words;
    }
}
