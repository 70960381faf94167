package dev.balsa.proxy.frontend;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Commands of Redis 8, Valkey 9 and their modules that Balsa lacks, each with what to use instead. They have no row in
 * the command table, because clients conclude from COMMAND that a feature exists. Immutable.
 */
public final class UnsupportedCommands {
    /** Keyed by a pattern for the upper-case name, with any subcommand after a space. */
    private static final Map<Pattern, String> ADVICE = Map.ofEntries(
            row("FT[.]CONFIG", "it is not supported. Give DIALECT and TIMEOUT with each query"),
            row("FT[.](ADD|DROP|SYNADD)", "it is not supported. Use HSET, FT.DROPINDEX and FT.SYNUPDATE"),
            row("TS[.](READ|NRANGE|NREVRANGE|QUERYLABELS)", "it is newer than Redis 8.8. Use TS.RANGE or TS.MRANGE"),
            row("CL[.]THROTTLE", "it is not supported. Use INCREX with UBOUND, EX and ENX"),
            row("TRIMSLOTS|CLUSTER SYNCSLOTS", "the cluster moves slots itself. Use 'balsa cluster balance'"),
            row("CLUSTER FLUSHSLOT", "it is not supported. Use CLUSTER GETKEYSINSLOT and UNLINK"),
            row("CLIENT CAPA", "no capability changes a reply here. Use the connection without it"),
            row("CLIENT IMPORT-SOURCE", "there is no import mode. Use 'balsa migrate'"));

    private UnsupportedCommands() {}

    private static Map.Entry<Pattern, String> row(String names, String advice) {
        return Map.entry(Pattern.compile(names), advice);
    }

    /** Returns the reason and the alternative, or null if the name is not one of these. */
    public static @Nullable String advice(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        return ADVICE.entrySet().stream()
                .filter(row -> row.getKey().matcher(upper).matches())
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }
}
