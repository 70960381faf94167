package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScriptKeysTest {

    private static boolean mayBuildKeys(String source) {
        return ScriptKeys.mayBuildKeys(source.getBytes(StandardCharsets.ISO_8859_1), source.contains("name="), args -> {
            Command command = Commands.TABLE.find(args);
            return command == null ? null : command.spec();
        });
    }

    private static final List<String> DECLARED = List.of(
            "return 1",
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(\"DEL\", KEYS[1]) end",
            "local key = KEYS[1] local n = redis.call('incr', key) redis.pcall('expire', key, tonumber(ARGV[1]))",
            "local n, a, b = tonumber(ARGV[1]) + 1, KEYS[1], KEYS[#KEYS]; redis.call('rpoplpush', a, b)",
            "for i = 1, #KEYS do redis.call('set', KEYS[i], 'v' .. i) end",
            "for _, key in ipairs(KEYS) do server.call('del', key) end",
            "return redis.call('mget', unpack(KEYS))",
            "local rcall = redis.call rcall('hset', KEYS[1], unpack(ARGV))",
            "redis.call('zunionstore', KEYS[1], 2, KEYS[2], KEYS[3]) redis.call('publish', ARGV[1], 'x')",
            "redis.call('xgroup', 'create', KEYS[1], ARGV[1], '$') return redis.error_reply('no')",
            "-- redis.call('get', 'a')\n--[==[ ]] redis.call('get', 'a') ]==] return 'redis.call(\\'', [[KEYS]]",
            "#!lua name=a\nredis.register_function('f', function(keys, args) return redis.call('get', keys[1]) end)");

    private static final List<String> BUILT = List.of(
            "return redis.call('get', 'a')",
            "return redis.call('get', ARGV[1])",
            "return redis.call('get', KEYS[1] .. ':a')",
            "return redis.call('get', KEYS[1]:sub(2))",
            "return redis.call('get', KEYS[2] or 'a')",
            "return redis.call(ARGV[1], KEYS[1], 'a')",
            "return redis.call('rename', KEYS[1], 'a')",
            "return redis.call('del', KEYS[1], unpack(ARGV))",
            "return redis.call('zunion', ARGV[1], KEYS[1], 'a')",
            "return redis.call('xgroup', ARGV[1], 'a', 'g')",
            "local key = KEYS[1] .. 'a' return redis.call('get', key)",
            "local key = KEYS[1] key = key .. 'a' return redis.call('get', key)",
            "local key, t = KEYS[1], {} key, t[1] = 'a', 1 return redis.call('get', key)",
            "local key = KEYS[1] local function f(key) return redis.call('get', key) end return f('a')",
            "local key = KEYS[1] for _, key in ipairs(ARGV) do redis.call('get', key) end",
            "for i in ipairs(KEYS) do redis.call('get', i) end",
            "KEYS[1] = 'a' return redis.call('get', KEYS[1])",
            "table.insert(KEYS, 'a') return redis.call('mget', unpack(KEYS))",
            "local rcall = redis.call return rcall('get', 'a')",
            "local rcall = redis.call return pcall(rcall, 'get', 'a')",
            "local t = {f = redis.call} return t.f('get', 'a')",
            "local r = redis return r.call('get', 'a')",
            "return _G['redis'].call('get', 'a')",
            "#!lua name=a\nlocal function f(keys) return redis.call('get', keys[1]) end\n"
                    + "redis.register_function('g', function() return f({'a'}) end)");

    @Test
    void common_uses_of_declared_keys_are_recognized() {
        assertThat(DECLARED).noneMatch(ScriptKeysTest::mayBuildKeys);
    }

    @Test
    void every_other_key_counts_as_built() {
        assertThat(BUILT).allMatch(ScriptKeysTest::mayBuildKeys);
    }

    @Test
    void invalid_source_does_not_make_the_check_fail() {
        for (String source : Stream.concat(DECLARED.stream(), BUILT.stream()).toList()) {
            for (int at = 0; at < source.length(); at++) {
                for (String part : List.of(source.substring(0, at), source.substring(at))) {
                    assertThatCode(() -> mayBuildKeys(part)).as(part).doesNotThrowAnyException();
                }
            }
        }
    }

    @Test
    void keys_share_a_hash_tag_only_if_each_has_it() {
        assertThat(List.of("1 {a}", "2 x{a} {a}y other")).allMatch(ScriptKeysTest::shareHashTag);
        assertThat(List.of("0 {a}", "1 a", "1 {}{a}", "2 {a} a", "2 {a} {b}", "2 {a}", "x {a}"))
                .noneMatch(ScriptKeysTest::shareHashTag);
    }

    private static boolean shareHashTag(String arguments) {
        return ScriptKeys.shareHashTag(Args.of(("EVAL script " + arguments).split(" ", -1)));
    }
}
