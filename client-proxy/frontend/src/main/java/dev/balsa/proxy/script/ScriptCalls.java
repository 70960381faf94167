package dev.balsa.proxy.script;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.ScriptKeys;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.route.KnownScripts;
import dev.balsa.proxy.route.KnownScripts.What;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a connection's scripts before they are sent to their group. EVALSHA waits until the group has the script
 * ({@link ScriptSearch}). A script flagged {@code no-writes} is sent as a read-only command, which bypasses the log.
 * A script that may build key names is recognized, so that it can run as a cross-group transaction. Owned by the
 * connection's event loop.
 */
public final class ScriptCalls {
    private static final int LINE_MAX = 256;

    private final Client client;
    private final Predicate<Args> mayFetchKeys;
    private boolean searching;
    /** The key of a script that was just searched for without success. It is let through, so that the group replies. */
    private long passes = KnownScripts.NONE;

    private long sent = KnownScripts.NONE;

    /** @param mayFetchKeys whether the undeclared keys of a request would be fetched from other groups */
    public ScriptCalls(Client client, Predicate<Args> mayFetchKeys) {
        this.client = client;
        this.mayFetchKeys = mayFetchKeys;
    }

    /**
     * Returns whether the command may be sent to the group now. If not, the script is being searched for, and the
     * connection resumes afterwards.
     */
    public boolean mayGo(CommandEntry entry, Args args, int group) {
        boolean function = entry.name().startsWith("fcall") && mayFetchKeys.test(args);
        if (!function && !entry.name().startsWith("evalsha")) {
            return true;
        }
        long key = function ? KnownScripts.keyOfFunction(args, 1) : KnownScripts.key(args, 1, group);
        boolean known = key == KnownScripts.NONE || client.loop().scripts().find(key) != What.NOTHING;
        if (known || passes == key) {
            sent = known ? key : KnownScripts.NONE;
            passes = KnownScripts.NONE;
            return true;
        }
        // An earlier request of this connection may be the one that loads the script.
        if (searching || client.outbox().unanswered() > 0) {
            return false;
        }
        searching = true;
        ScriptSearch search = new ScriptSearch(client, group, args.text(1), what -> found(key, what));
        if (function) {
            search.startForFunction();
        } else {
            search.start();
        }
        return !searching && mayGo(entry, args, group);
    }

    /** Returns whether a script that {@link #mayGo} has let through may need undeclared keys of other groups. */
    public boolean mayNeedOtherGroups(CommandEntry entry, Args args) {
        KnownScripts known = client.loop().scripts();
        if (!entry.name().equals("eval") && !entry.name().equals("eval_ro")) {
            return known.find(sent).buildsKeys() && mayFetchKeys.test(args);
        }
        if (!mayFetchKeys.test(args)) {
            return false;
        }
        long key = KnownScripts.keyOfSource(args, 1);
        if (known.find(key) == What.NOTHING) {
            known.learn(key, What.of(false, ScriptKeys.mayBuildKeys(args.copy(1), false, request -> {
                CommandEntry called = client.frontend().commands().find(request);
                return called == null ? null : called.spec();
            })));
        }
        return known.find(key).buildsKeys();
    }

    private void found(long key, What what) {
        searching = false;
        if (what == What.NOTHING) {
            passes = key;
        } else {
            client.loop().scripts().learn(key, what);
        }
        client.markDirty();
    }

    /**
     * Returns and clears the key of the script that the next command assumes its group to have, or
     * {@link KnownScripts#NONE}.
     */
    public long takeSent() {
        long key = sent;
        sent = KnownScripts.NONE;
        return key;
    }

    /** Called when a command for all groups is submitted. */
    public void executed(CommandEntry entry) {
        switch (entry.name()) {
            case "script|flush", "function|load", "function|restore" ->
                client.frontend().scriptsFlushed();
            default -> {}
        }
    }

    /** Returns the request as EVAL_RO or EVALSHA_RO if its script is flagged {@code no-writes}, otherwise null. */
    public @Nullable Args reading(CommandEntry entry, Args args) {
        boolean reads = switch (entry.name()) {
            case "eval" -> isDeclaredReadOnly(args);
            case "evalsha" -> client.loop().scripts().find(sent).onlyReads();
            default -> false;
        };
        if (!reads) {
            return null;
        }
        byte[][] words = new byte[args.count()][];
        words[0] = (entry.name().toUpperCase(Locale.ROOT) + "_RO").getBytes(StandardCharsets.US_ASCII);
        for (int i = 1; i < words.length; i++) {
            words[i] = args.copy(i);
        }
        return Args.of(words);
    }

    /** Checks the first line for {@code #!lua flags=no-writes}. A malformed line is left for the group to reject. */
    private static boolean isDeclaredReadOnly(Args args) {
        byte[] array = args.array();
        int from = args.offset(1);
        int to = from + Math.min(args.length(1), LINE_MAX);
        if (to - from < 2 || array[from] != '#' || array[from + 1] != '!') {
            return false;
        }
        int end = from;
        while (end < to && array[end] != '\n') {
            end++;
        }
        String[] words = new String(array, from, end - from, StandardCharsets.ISO_8859_1).split("[ \t\r]+", -1);
        List<String> options =
                Arrays.stream(words).skip(1).filter(word -> !word.isEmpty()).toList();
        return end < to
                && words[0].equals("#!lua")
                && options.size() == 1
                && options.getFirst().startsWith("flags=")
                && List.of(options.getFirst()
                                .substring("flags=".length())
                                .toLowerCase(Locale.ROOT)
                                .split(",", -1))
                        .contains("no-writes");
    }
}
