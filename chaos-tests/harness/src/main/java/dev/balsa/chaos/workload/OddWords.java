package dev.balsa.chaos.workload;

import java.util.Random;

/**
 * Generates command arguments: mostly plausible ones, so that commands touch the same members, and regularly malformed
 * or extreme ones. None exhausts the server's resources or blocks forever. Deterministic for a given {@code Random}.
 */
final class OddWords {
    /** None of these is a key of another workload, because a wrong key count turns such arguments into keys. */
    private static final String[] TEXTS = {
        "",
        " ",
        "\0",
        "\r\n",
        "\u00ff\u00fe",
        "%s%n",
        "nil",
        "NaN",
        "-0",
        "[",
        "(",
        "{any}",
        "\"",
        "'",
        "*",
        "$-1",
        "9223372036854775808",
        "1e400",
        "0.1",
        "3",
        "-7"
    };

    private static final String[] NUMBERS = {
        "9223372036854775807",
        "-9223372036854775808",
        "9223372036854775808",
        "",
        " 1",
        "+1",
        "0x10",
        "1.5",
        "1e3",
        "-",
        "one",
        "\0"
    };
    private static final String[] REALS = {
        "inf", "-inf", "+inf", "nan", "1e308", "-1e308", "5e-324", "", "0x1p3", "1,5", "abc", "-0"
    };
    private static final String[] IDS = {"*", "0", "0-1", "5-*", "1-1", "2-3", "$", ">", "+", "-", "(1-1", "x-1", "1-"};
    private static final String[] RANGES = {"-inf", "+inf", "(1", "3", "[m1", "(m5", "-", "+", "nan", "m"};
    private static final String[] PATTERNS = {"*", "{any}*", "m?", "[", "[a-", "\\", "{any}1->m1", "#", "nosort", ""};

    private static final String[] PATHS = {
        "$", "$", "$", ".", "$.a", ".b", "$..a", "$..*", "$.b[-1]", "$.b[::2]", "$..[?@ > 1]", "$["
    };
    private static final String[] DOCUMENTS = {
        "1",
        "2.5",
        "null",
        "\"x\"",
        "[]",
        "{\"a\":1,\"b\":[true,\"x\",{\"a\":[2]}]}",
        "{\"a\":",
        "{\"a\":\"" + "v".repeat(10_000) + "\",\"b\":[3]}"
    };
    /** Larger offsets would produce replies or values that test the machine's memory rather than the server. */
    private static final int OFFSET_MAX = 100_000;

    private final Random random;

    OddWords(Random random) {
        this.random = random;
    }

    String text(String name) {
        if (random.nextInt(15) == 0) {
            return one(TEXTS);
        }
        return switch (name) {
            case "id", "start", "end", "last-id", "min-idle-time" -> random.nextInt(3) == 0 ? one(RANGES) : one(IDS);
            case "min", "max" -> one(RANGES);
            case "path" -> one(PATHS);
            case "json" -> one(DOCUMENTS);
            case "group" -> "g" + random.nextInt(3);
            case "consumer" -> "c" + random.nextInt(3);
            case "operation" -> one("AND", "OR", "XOR", "NOT");
            case "encoding" -> one("u8", "i16", "i64", "u63", "u64", "i0");
            case "type" -> one("string", "list", "hash", "zset", "stream", "none");
            default ->
                switch (random.nextInt(12)) {
                    case 0, 1 -> Integer.toString(random.nextInt(40));
                    case 2 -> "v".repeat(random.nextInt(random.nextInt(20) == 0 ? 20_000 : 100));
                    case 3 -> Long.toString(random.nextLong());
                    default -> "m" + random.nextInt(30);
                };
        };
    }

    String integer(String name) {
        return switch (name) {
            // A timeout of 0 would block forever.
            case "timeout", "milliseconds" ->
                random.nextInt(12) == 0 ? one("-1", "abc", "", "1.5x") : Integer.toString(1 + random.nextInt(150));
            case "offset" -> random.nextInt(12) == 0 ? one(NUMBERS) : Integer.toString(random.nextInt(OFFSET_MAX));
            case "bit" -> one("0", "1", "2");
            default -> random.nextInt(12) == 0 ? one(NUMBERS) : Integer.toString(random.nextInt(36) - 5);
        };
    }

    String real(String name) {
        if (name.equals("timeout")) {
            return random.nextInt(12) == 0 ? one("-1", "abc", "", "nan") : "0." + (1 + random.nextInt(15));
        }
        if (name.matches("error-rate|probability|decay|.*quantile") && random.nextInt(8) > 0) {
            return "0." + (1 + random.nextInt(99));
        }
        return random.nextInt(8) == 0 ? one(REALS) : Double.toString((random.nextInt(400) - 100) / 4.0);
    }

    String pattern() {
        return one(PATTERNS);
    }

    /** Returns a Unix time in the distant past or future, or an invalid one. */
    String time() {
        return one("1", "0", "-1", "9999999999", "99999999999999", "9223372036854775807", "soon");
    }

    private String one(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
