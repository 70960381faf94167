package dev.balsa.proxy;

import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;
import static dev.balsa.proto.command.CommandFlag.NO_AUTH;
import static dev.balsa.proto.command.CommandFlag.READONLY;
import static dev.balsa.proto.command.CommandFlag.WRITE;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.command.SpecReply;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A small command table with every kind of command. */
public final class TestCommands {
    private TestCommands() {}

    /** Returns the reply to COMMAND. */
    public static String reply() {
        RespWriter out = new RespWriter(1024);
        List<CommandSpec> specs = specs();
        out.array(specs.size());
        specs.forEach(spec -> SpecReply.write(spec, out));
        return new String(out.array(), 0, out.length(), StandardCharsets.ISO_8859_1);
    }

    public static List<CommandSpec> specs() {
        List<CommandSpec> specs = new ArrayList<>();
        specs.add(keyed("get", 2, READONLY, 1, 1, 1));
        specs.add(keyed("set", -3, WRITE, 1, 1, 1));
        specs.add(keyed("append", 3, WRITE, 1, 1, 1));
        specs.add(keyed("strlen", 2, READONLY, 1, 1, 1));
        specs.add(keyed("rename", 3, WRITE, 1, 2, 1));
        specs.add(sort());
        specs.add(blpop());
        specs.add(plain("multi", 1, 0));
        specs.add(plain("exec", 1, 0));
        specs.add(split(keyed("mget", -2, READONLY, 1, -1, 1), ""));
        specs.add(split(keyed("mset", -3, WRITE, 1, -1, 2), "all_succeeded"));
        specs.add(split(keyed("msetnx", -3, WRITE, 1, -1, 2), "agg_min"));
        specs.add(split(keyed("del", -2, WRITE, 1, -1, 1), "agg_sum"));
        specs.add(split(keyed("unlink", -2, WRITE, 1, -1, 1), "agg_sum"));
        specs.add(split(keyed("exists", -2, READONLY, 1, -1, 1), "agg_sum"));
        specs.add(split(keyed("touch", -2, READONLY, 1, -1, 1), "agg_sum"));
        specs.add(ofAll("dbsize", 1, READONLY));
        specs.add(ofAll("flushall", -1, WRITE));
        specs.add(ofAll("keys", 2, READONLY));
        specs.add(ofAll("scan", -2, READONLY));
        specs.add(ofAll("randomkey", 1, READONLY));
        specs.add(plain("swapdb", 3, WRITE.bit()));
        specs.add(plain("ft.search", -3, READONLY.bit()));
        for (String name : List.of("info", "command", "shutdown", "lastsave", "time")) {
            specs.add(plain(name, -1, 0));
        }
        specs.add(plain("wait", 3, CommandFlag.BLOCKING.bit()));
        specs.add(container(
                "config",
                List.of(
                        sub("config|get", -3),
                        sub("config|set", -4),
                        sub("config|rewrite", 2),
                        sub("config|resetstat", 2))));
        specs.add(container(
                "balsa",
                List.of(
                        sub("balsa|map", 2),
                        sub("balsa|status", 2),
                        sub("balsa|users", -2),
                        sub("balsa|at", -4),
                        sub("balsa|group", -4),
                        plain("balsa|exec", -4, WRITE.bit()),
                        plain("balsa|execfree", -4, WRITE.bit()),
                        sub("balsa|track", -2),
                        sub("balsa|peer", -3),
                        sub("balsa|search", -5))));
        specs.add(container("debug", List.of(sub("debug|sleep", 3), keyed("debug|object", 3, READONLY, 2, 2, 1))));
        specs.addAll(session());
        specs.addAll(pubSub());
        return specs;
    }

    private static List<CommandSpec> session() {
        List<CommandSpec> specs = new ArrayList<>();
        specs.add(acl());
        specs.add(plain("ping", -1, 0));
        specs.add(plain("echo", 2, 0));
        specs.add(plain("hello", -1, NO_AUTH.bit()));
        specs.add(plain("auth", -2, NO_AUTH.bit()));
        specs.add(plain("quit", -1, NO_AUTH.bit()));
        specs.add(plain("reset", 1, NO_AUTH.bit()));
        specs.add(plain("monitor", 1, CommandFlag.ADMIN.bit()));
        specs.add(plain("select", 2, 0));
        specs.add(plain("readonly", 1, 0));
        specs.add(plain("readwrite", 1, 0));
        specs.add(plain("asking", 1, 0));
        List<CommandSpec> client = new ArrayList<>();
        for (String name : List.of("id", "info", "getname", "unpause", "help", "getredir", "trackinginfo")) {
            client.add(sub("client|" + name, 2));
        }
        for (String name : List.of("setname", "reply", "no-evict", "no-touch", "caching")) {
            client.add(sub("client|" + name, 3));
        }
        client.add(sub("client|setinfo", 4));
        client.add(sub("client|list", -2));
        client.add(sub("client|kill", -3));
        client.add(sub("client|pause", -3));
        client.add(sub("client|unblock", -3));
        client.add(sub("client|tracking", -3));
        specs.add(container("client", client));
        return specs;
    }

    private static List<CommandSpec> pubSub() {
        List<CommandSpec> specs = new ArrayList<>();
        for (String name : List.of("subscribe", "psubscribe", "ssubscribe")) {
            specs.add(plain(name, -2, 0));
            specs.add(plain(name.replace("subscribe", "unsubscribe"), -1, 0));
        }
        specs.add(plain("publish", 3, CommandFlag.PUBSUB.bit()));
        specs.add(plain("spublish", 3, CommandFlag.PUBSUB.bit()));
        specs.add(container(
                "pubsub",
                List.of(
                        sub("pubsub|channels", -2),
                        sub("pubsub|numsub", -2),
                        sub("pubsub|numpat", 2),
                        sub("pubsub|shardchannels", -2),
                        sub("pubsub|shardnumsub", -2),
                        sub("pubsub|help", 2))));
        return specs;
    }

    private static CommandSpec acl() {
        List<CommandSpec> subs = new ArrayList<>();
        for (String name : List.of("whoami", "users", "list", "load", "save")) {
            subs.add(sub("acl|" + name, 2));
        }
        subs.add(sub("acl|log", -2));
        subs.add(sub("acl|setuser", -3));
        subs.add(sub("acl|deluser", -3));
        return container("acl", subs);
    }

    private static CommandSpec keyed(String name, int arity, CommandFlag flag, int first, int last, int step) {
        List<KeySpec> keys = List.of(KeySpec.range(flag == WRITE ? "RW" : "RO", first, last, step));
        return new CommandSpec(
                name, arity, flag.bit(), first, last, step, keys, List.of(), List.of(), CommandSpec.Doc.NONE);
    }

    private static CommandSpec split(CommandSpec keyed, String response) {
        return new CommandSpec(
                keyed.name(),
                keyed.arity(),
                keyed.flagBits(),
                1,
                -1,
                keyed.keyStep(),
                keyed.keySpecs(),
                List.of(),
                List.of(),
                CommandSpec.Doc.NONE,
                List.of("request_policy:multi_shard", "response_policy:" + response));
    }

    private static CommandSpec ofAll(String name, int arity, CommandFlag flag) {
        return new CommandSpec(
                name,
                arity,
                flag.bit(),
                0,
                0,
                0,
                List.of(),
                List.of("keyspace"),
                List.of(),
                CommandSpec.Doc.NONE,
                List.of("request_policy:all_shards"));
    }

    private static CommandSpec sort() {
        List<KeySpec> keys = List.of(
                KeySpec.range("RO", 1, 1, 1),
                new KeySpec("RO", null, 0, new KeySpec.Unknown()),
                new KeySpec("OW", "STORE", 2, new KeySpec.Range(0, 1, 0)));
        long flags = WRITE.bit() | MOVABLEKEYS.bit();
        return new CommandSpec("sort", -2, flags, 1, 1, 1, keys, List.of(), List.of(), CommandSpec.Doc.NONE);
    }

    private static CommandSpec blpop() {
        return new CommandSpec(
                "blpop",
                -3,
                WRITE.bit() | CommandFlag.BLOCKING.bit(),
                1,
                -2,
                1,
                List.of(KeySpec.range("RW", 1, -2, 1)),
                List.of(),
                List.of(),
                CommandSpec.Doc.NONE);
    }

    private static CommandSpec plain(String name, int arity, long flags) {
        return new CommandSpec(name, arity, flags, 0, 0, 0, List.of(), List.of(), List.of(), CommandSpec.Doc.NONE);
    }

    private static CommandSpec sub(String name, int arity) {
        return plain(name, arity, 0);
    }

    private static CommandSpec container(String name, List<CommandSpec> subs) {
        return new CommandSpec(name, -2, 0, 0, 0, 0, List.of(), List.of(), subs, CommandSpec.Doc.NONE);
    }
}
