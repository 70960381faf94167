package dev.balsa.node.replica;

import dev.balsa.node.lua.LimitExceeded;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the log says to scripts that run: whether they may write, or are ended, and what they have asked about the node.
 * The first word on each counts. It stands behind the script in the log, so it is taken note of as soon as it is
 * committed. Thread-safe by its lock.
 */
public final class ScriptVerdicts {
    /** A script that has used so many before it writes for the first time has to ask: about half a second. */
    public static final long UNASKED_INSTRUCTIONS = 100_000_000;

    /** In place of a call's number: the word is on the script itself. */
    static final long MAY_WRITE = 0;

    private static final byte[] GO = {'G', 'O'};
    private static final byte[] KILL = {'K', 'I', 'L', 'L'};

    private final EntryReader reader = new EntryReader();
    private final Args args = new Args();
    private final Map<Asked, byte[]> heard = new HashMap<>();

    private record Asked(long script, long call) {}

    /** An entry that says whether a script may write. */
    static ByteBuffer entry(long script, boolean mayWrite, long millis, long seed) {
        return entry(millis, seed, script, word(mayWrite));
    }

    /** An entry that says what a call of a script replies. */
    static ByteBuffer answer(long script, long call, byte[] reply, long millis, long seed) {
        return entry(millis, seed, script, reply, call);
    }

    /** What says that a script may, or may not. */
    static byte[] word(boolean may) {
        return may ? GO : KILL;
    }

    static boolean isGo(byte @Nullable [] word) {
        return Arrays.equals(word, GO);
    }

    private static ByteBuffer entry(long millis, long seed, Object... arguments) {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.verdict();
        entry.append(InternalCommand.VERDICT.args(arguments), 0);
        return entry.finish(millis, seed);
    }

    /** An entry is committed; its turn has not come. */
    public void committed(ByteBuffer entry) {
        if (EntryReader.isVerdict(entry)) {
            onEntry(entry);
        }
    }

    private synchronized void onEntry(ByteBuffer entry) {
        if (isRead(entry)) {
            var _ = heard.putIfAbsent(asked(), args.copy(3));
            notifyAll();
        }
    }

    /** Its turn has come: the script is over. */
    void applied(ByteBuffer entry) {
        if (EntryReader.isVerdict(entry)) {
            forget(entry);
        }
    }

    private synchronized void forget(ByteBuffer entry) {
        if (isRead(entry)) {
            heard.remove(asked());
        }
    }

    private boolean isRead(ByteBuffer entry) {
        return reader.wrap(entry).next(args) && (args.count() == 4 || args.count() == 5);
    }

    private Asked asked() {
        return new Asked(Long.parseLong(args.text(2)), args.count() == 4 ? MAY_WRITE : Long.parseLong(args.text(4)));
    }

    /** Whether a script may write; null: nothing was said yet. */
    public synchronized @Nullable Boolean on(long script) {
        byte[] word = heard.get(new Asked(script, MAY_WRITE));
        return word == null ? null : isGo(word);
    }

    /** Whether a script was given memory when it asked for the {@code times}th time. */
    public boolean mayGrow(long script, long times) {
        return isGo(answer(script, -times));
    }

    /** What a call of a script replies, or, below 0, whether it gets memory; null: nothing was said yet. */
    public synchronized byte @Nullable [] answer(long script, long call) {
        return heard.get(new Asked(script, call));
    }

    /** Ends the script that runs, unless it may go on. */
    public static void endUnless(boolean mayWrite) {
        if (!mayWrite) {
            throw new LimitExceeded("Script killed by user with SCRIPT KILL...");
        }
    }

    /** Waits a moment for a word on the script, or on one of its calls. */
    synchronized void await(long script, long call, long millis) {
        Asked asked = new Asked(script, call);
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        long left = millis;
        while (left > 0 && !heard.containsKey(asked)) {
            try {
                wait(left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            left = TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime());
        }
    }
}
