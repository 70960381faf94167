package dev.balsa.node.lua;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Runs generated programs and mutations of them. Each must end within its budget, fail only with a Lua error or a
 * limit, and behave identically when interpreted and compiled. {@code -Dbalsa.fuzz.seconds=600} lengthens the run.
 */
@Integration
class LuaFuzzTest {
    private static final long SEED = Seed.of(LuaFuzzTest.class);
    private static final long SECONDS = Long.getLong("balsa.fuzz.seconds", 10);
    private static final int PROGRAMS_A_THREAD = 50;
    private static final Limits LIMITS = new Limits(300_000, 16 << 20, 1_000, 1 << 18);
    private static final String[] PIECES = {
        "end",
        " end ",
        "(",
        ")",
        "{",
        "}",
        "[[",
        "]]",
        "'",
        "\"",
        "\\",
        "--",
        "--[[",
        "\n",
        "...",
        "..",
        "=",
        "==",
        ",",
        ";",
        ":",
        "local ",
        "function ",
        "return ",
        "break ",
        "for ",
        " in ",
        " do ",
        "while ",
        "repeat ",
        "until ",
        "if ",
        " then ",
        "else ",
        "elseif ",
        "nil",
        "true",
        "0x",
        "1e",
        "1e999",
        "0",
        "-",
        "#",
        "not ",
        " and ",
        " or ",
        "%",
        "^",
        "\0",
        "\u00ff",
        "goto ",
        "string.rep('x', 1e9)",
        "coroutine.yield()",
        "error()",
        "error({})",
        "setmetatable",
        "getfenv()",
        "setfenv(1, {})",
        "string.format('%99.99f', 1)",
        "('x'):rep(100)",
        "loadstring('return ...')()",
        "table.sort",
        "string.gsub('abc', '.', print)",
        "_G",
        "cjson.encode(_G)",
        "struct.pack('d', 1)",
        "unpack({})"
    };

    @Test
    void any_input_ends_cleanly_and_identically_when_compiled() {
        long until = cpuNanos() + SECONDS * 1_000_000_000L;
        long done = 0;
        while (cpuNanos() < until) {
            long first = SEED + done;
            LuaHost.onDeepStack(() -> {
                for (int i = 0; i < PROGRAMS_A_THREAD; i++) {
                    one(first + i);
                }
                return "";
            });
            done += PROGRAMS_A_THREAD;
        }
        System.out.println("LuaFuzzTest " + done + " programs");
    }

    /** The duration is processor time, so that a busy machine checks as many programs as an idle one. */
    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static void one(long seed) {
        Random random = new Random(seed);
        String program = LuaPrograms.next(random);
        for (int i = random.nextInt(4); i > 0; i--) {
            program = damaged(program, random);
        }
        String interpreted = ran(program, Integer.MAX_VALUE, seed);
        assertThat(ran(program, random.nextBoolean() ? 0 : random.nextInt(200), seed))
                .as("-Dbalsa.seed=%s\n%s", seed, program)
                .isEqualTo(interpreted);
    }

    private static String ran(String program, int compileAfter, long seed) {
        try {
            return LuaHost.ran(program, LIMITS, compileAfter, true);
        } catch (RuntimeException | StackOverflowError e) {
            throw new AssertionError("-Dbalsa.seed=" + seed + "\n" + program, e);
        }
    }

    private static String damaged(String program, Random random) {
        int at = random.nextInt(program.length());
        int to = Math.min(program.length(), at + 1 + random.nextInt(30));
        String piece = program.substring(at, to);
        String before = program.substring(0, at);
        return switch (random.nextInt(5)) {
            case 0 -> before + program.substring(to);
            case 1 -> before + piece + piece + program.substring(to);
            case 2 -> before + PIECES[random.nextInt(PIECES.length)] + program.substring(to);
            case 3 -> before + (char) random.nextInt(256) + program.substring(at + 1);
            default -> before + PIECES[random.nextInt(PIECES.length)] + program.substring(at);
        };
    }
}
