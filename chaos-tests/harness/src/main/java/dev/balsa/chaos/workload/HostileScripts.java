package dev.balsa.chaos.workload;

import java.util.List;
import java.util.Random;

/** Lua scripts that a server must survive. They may use KEYS[2] freely. Stateless. */
final class HostileScripts {
    /**
     * One in this many scripts is endless. It runs on every replica for up to two seconds until a limit stops it, and
     * again on log replay, so a higher share would starve the other workloads.
     */
    private static final int ENDLESS_ONE_OF = 1_500;

    static final List<String> ENDLESS = List.of(
            "while true do end",
            "while true do pcall(function() while true do end end) end",
            "while true do pcall(error, 'x') end",
            "local function f() return f() end return f()",
            "local s = 'x' while true do s = s .. s end",
            "local t = {} while true do t[#t + 1] = {} end",
            "local t = {} for i = 1, 1e9 do t[i] = tostring(i) end",
            "return string.find(string.rep('a', 100000), '.-.-.-.-b')",
            "return string.find(string.rep('a', 5000), string.rep('a*', 60) .. 'b')",
            "local s = string.rep('a', 1e6) while true do s:gsub('', 'b') end",
            "local c = coroutine.wrap(function() while true do coroutine.yield() end end) while true do c() end",
            "for i = 1, 1e7 do redis.call('incr', KEYS[2] .. ':n') end",
            "for i = 1, 1e7 do redis.pcall('lpop', KEYS[2] .. ':none', 3) end",
            "while true do cjson.encode({1, 2, {3}}) end",
            "table.sort({5, 4, 3, 2, 1}, function() while true do end end)");

    static final List<String> SHORT = List.of(
            "return redis.call('lpop', KEYS[2] .. ':none', 3)",
            "return {redis.call('lpop', KEYS[2] .. ':none', 3), redis.call('get', KEYS[2] .. ':none')}",
            "return redis.call('zrank', KEYS[2] .. ':none', 'm') + 1",
            "return redis.call('set', KEYS[2], 'x', 'xx')",
            "redis.setresp(3) return redis.call('hgetall', KEYS[2] .. ':none')",
            "redis.setresp(3) return {redis.call('lpop', KEYS[2] .. ':none', 3), redis.pcall('zscore', KEYS[2], 'm')}",
            "local function f() return f() + 1 end return f()",
            "local f f = function() return pcall(f) end return f()",
            "return string.rep('x', 2^31)",
            "return #string.rep(string.rep('x', 1e6), 1e6)",
            "return string.rep('x', 3e7)",
            "return string.format('%99999d', 1)",
            "return string.format(string.rep('%s', 300), 1)",
            "local t = {} for i = 1, 50000 do t[i] = 'element' .. i end return t",
            "local t = {} for i = 1, 50000 do t = {t} end return t",
            "local t = {} t[1] = t return t",
            "local t = setmetatable({}, {__index = function(t, k) return t[k] end}) return t.x",
            "return setmetatable({}, {__tostring = function() error('no') end})",
            "return {err = 'odd\\r\\n+error'}",
            "return {err = {}, ok = 1}",
            "return {ok = 'fine\\r\\n$-1'}",
            "return {1, nil, 3, {err = 'within'}, {ok = 'within'}, 1.9, false, true}",
            "return {double = 'x'}",
            "return {map = {[{}] = {}}}",
            "return 0/0",
            "return 2^64",
            "return -2^63",
            "return function() end",
            "error()",
            "error({})",
            "error(nil)",
            "error({err = 'ERR mine'})",
            "error('deep', 50)",
            "error(setmetatable({}, {__tostring = function() return {} end}))",
            "return {pcall(pcall, error, {})}",
            "return xpcall(function() error('a') end, function(e) error(e) end)",
            "return cjson.decode(string.rep('[', 20000) .. string.rep(']', 20000))",
            "local t = {} for i = 1, 2000 do t = {t} end return cjson.encode(t)",
            "local t = {} t.t = t return cjson.encode(t)",
            "return cjson.encode({[1] = 1, [1000000000] = 2})",
            "return cjson.decode('{\"a\":1e999,\"b\":\"\\\\ud800\"}')",
            "local t = {} t[1] = t return cmsgpack.pack(t)",
            "return cmsgpack.unpack(string.rep('\\221\\255\\255\\255\\255', 9))",
            "return struct.unpack('i99999', 'x')",
            "return struct.pack('c0', '')",
            "return {unpack({}, 1, 1e8)}",
            "return #{unpack({}, 1, 7000)}",
            "return select('#', unpack({}, -2^31, 2^31))",
            "local t = {} for i = 1, 300 do t[i] = (i * 7919) % 300 end table.sort(t, function() return true end)",
            "return table.concat({1, {}, 3})",
            "for i = 1, 5000 do redis.call('set', KEYS[2] .. ':' .. i % 2000, i, 'EX', 60) end",
            "local t = {} for i = 1, 5000 do t[i] = KEYS[2] .. ':' .. i end return redis.call('del', unpack(t))",
            "redis.call('set', KEYS[2], string.rep('x', 1e6)) return redis.call('get', KEYS[2])",
            "redis.call('append', KEYS[2], 'x') return redis.call('rpush', KEYS[2], 'wrong type')",
            "redis.call('del', KEYS[2]) redis.call('set', KEYS[2], 1) error('after it')",
            "return redis.call()",
            "return redis.call({})",
            "return redis.call('get', {})",
            "return redis.pcall('nope')",
            "return redis.pcall('set', KEYS[2])",
            "return redis.call('blpop', KEYS[2] .. ':none', 0)",
            "return redis.call('xread', 'block', 0, 'streams', KEYS[2] .. ':none', '$')",
            "return redis.call('eval', 'return 1', 0)",
            "return redis.call('multi')",
            "return redis.call('subscribe', 'x')",
            "return redis.call('get', 'other{group}')",
            "redis.setresp(7)",
            "redis.log(99, 'x')",
            "return redis.status_reply({})",
            "return redis.error_reply()",
            "return redis.sha1hex()",
            "redis.breakpoint()",
            "redis.replicate_commands() redis.set_repl(99)",
            "x = 1",
            "KEYS = nil return KEYS[1]",
            "redis = nil return redis.call",
            "getmetatable('').__index = nil",
            "return loadstring(string.rep('(', 10000))()",
            "return loadstring('\\27Lua')",
            "return setfenv(0, {})",
            "return math.random(0)",
            "return tonumber('z', 99)",
            "return ('x'):rep(-1)",
            "return #ARGV[2]");

    private HostileScripts() {}

    static String next(Random random) {
        List<String> kind = random.nextInt(ENDLESS_ONE_OF) == 0 ? ENDLESS : SHORT;
        return kind.get(random.nextInt(kind.size()));
    }
}
