package dev.balsa.chaos.replica;

import static dev.balsa.proto.resp.RequestBytes.request;
import static dev.balsa.proto.resp.RequestBytes.words;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Large values of all types in one slot, and commands of each kind that changes such a value. */
final class LargeWrites {
    static final int SLOT = Slots.slot(new byte[] {'a'}, 0, 1);
    static final List<String> KEYS = List.of("{a}list", "{a}other", "{a}set", "{a}few", "{a}zset", "{a}hash",
            "{a}stream", "{a}events", "{a}string");
    /** Replaces the content of a key that is about to expire. */
    static final String DIES_SOON = "dies soon";

    private static final int ELEMENTS = 140;
    private static final String LONG = "x".repeat(70);
    /** {@code #} is a number below 200, {@code ?} any of the keys. */
    private static final List<String> USUAL = List.of(
            "RPUSH {a}list #", "LPUSH {a}list # #", "LPOP {a}list", "LSET {a}list 3 #", "LREM {a}list 1 #",
            "LMOVE {a}list {a}other LEFT RIGHT", "LMOVE {a}other {a}list RIGHT LEFT", "RPOPLPUSH {a}list {a}list",
            "BLMOVE {a}list {a}list LEFT RIGHT 1", "BRPOPLPUSH {a}other {a}list 0.05", "BRPOP {a}none {a}list 1",
            "LMPOP 2 {a}none {a}list RIGHT COUNT 2", "BLMPOP 1 1 {a}list LEFT",
            "SADD {a}set m#", "SREM {a}set #", "SPOP {a}set", "SPOP {a}set 2", "SMOVE {a}set {a}few #",
            "SMOVE {a}few {a}set #", "SADD {a}few #",
            "ZADD {a}zset # m#", "ZINCRBY {a}zset 0.1 #", "ZPOPMIN {a}zset", "BZPOPMAX {a}none {a}zset 1",
            "ZMPOP 2 {a}none {a}zset MAX COUNT 2", "BZMPOP 1 1 {a}zset MIN",
            "HSET {a}hash f# #", "HDEL {a}hash #", "HINCRBY {a}hash # 1", "HINCRBYFLOAT {a}hash n 0.1",
            "HGETDEL {a}hash FIELDS 1 #",
            "XADD {a}stream * f #", "XADD {a}stream NOMKSTREAM MAXLEN ~ 60 LIMIT 500 * f #", "XADD {a}events * f #",
            "XTRIM {a}stream MINID ~ #", "XDEL {a}stream #", "XACK {a}stream g #", "XCLAIM {a}stream g d 5 #",
            "XREADGROUP GROUP g c COUNT 2 STREAMS {a}events {a}stream > >", "XAUTOCLAIM {a}stream g e 20 0 COUNT 2",
            "XREADGROUP GROUP g c BLOCK 50 STREAMS {a}events >",
            "APPEND {a}string #", "SETBIT {a}string # 1", "SETRANGE {a}string # #", "BITFIELD {a}string INCRBY u8 # 1",
            "EXPIRE ? 100#", "EXPIRE ? 100# GT", "PERSIST ?",
            "EVAL redis.call('RPUSH',KEYS[1],redis.call('SPOP',KEYS[2])) 2 {a}list {a}set");
    /** Commands that delete or replace a value. */
    private static final List<String> SELDOM = List.of("DEL ?", "PEXPIRE ? 1#", "EXPIRE ? -1 NX", "COPY ? ? REPLACE",
            "RENAME {a}list {a}other", "SUNIONSTORE {a}few {a}set {a}few", "SORT {a}list ALPHA STORE {a}list",
            "HEXPIRE {a}hash 100# FIELDS 1 #", "ZRANGESTORE {a}zset {a}zset 1 -1", "BITOP NOT {a}string {a}string");

    private final Random random;

    LargeWrites(Random random) {
        this.random = random;
    }

    /** Returns the commands that create the values. */
    List<List<byte[]>> first() {
        List<List<byte[]>> all = new ArrayList<>();
        all.add(filled("RPUSH {a}list", "%d" + LONG));
        all.add(filled("SADD {a}set text", "%d"));
        all.add(filled("ZADD {a}zset", "%1$d %1$d"));
        all.add(filled("HSET {a}hash long " + LONG, "%1$d %1$d"));
        all.add(words("SET", "{a}string", LONG.repeat(ELEMENTS)));
        all.add(split("XGROUP CREATE {a}stream g 0 MKSTREAM"));
        all.add(split("XGROUP CREATE {a}events g 0 MKSTREAM"));
        all.add(words("EVAL", "for i=1," + ELEMENTS + " do redis.call('XADD',KEYS[1],i,'f',string.rep('x',i%60)) end"
                + " redis.call('XTRIM',KEYS[1],'MINID',20)", 1, "{a}stream"));
        return all;
    }

    private static List<byte[]> filled(String head, String element) {
        return split(head + " " + String.join(" ", IntStream.range(0, ELEMENTS).mapToObj(element::formatted).toList()));
    }

    private static List<byte[]> split(String line) {
        return words((Object[]) line.split(" ", -1));
    }

    List<byte[]> next() {
        List<String> among = random.nextInt(100) == 0 ? SELDOM : USUAL;
        StringBuilder line = new StringBuilder();
        among.get(random.nextInt(among.size())).chars().forEach(c -> line.append(switch (c) {
            case '#' -> Integer.toString(random.nextInt(200));
            case '?' -> KEYS.get(random.nextInt(KEYS.size()));
            default -> Character.toString(c);
        }));
        return split(line.toString());
    }

    /** Returns everything that a client can observe about each key, independent of its encoding. */
    static Map<String, String> contents(ReplicaState state) {
        Map<String, String> contents = new TreeMap<>();
        for (String key : KEYS) {
            long millis = Long.parseLong(read(state, "PTTL", key).substring(1).strip());
            String stream = read(state, "XINFO", "STREAM", key, "FULL", "COUNT", "0")
                    .replaceAll("radix-tree-\\w+\\s+:\\d+", "");
            contents.put(key, millis >= 0 && millis < 10_000 ? DIES_SOON : read(state, "DEBUG", "DIGEST-VALUE", key)
                    + read(state, "PEXPIRETIME", key) + stream);
        }
        return contents;
    }

    private static String read(ReplicaState state, Object... words) {
        Args args = request(words(words));
        RespWriter reply = new RespWriter(256);
        Objects.requireNonNull(Commands.TABLE.find(args)).body().run(Commands.call(state, args, reply).next(0, 0));
        return new String(reply.copy(), StandardCharsets.ISO_8859_1).replace("\r\n", " ");
    }
}
