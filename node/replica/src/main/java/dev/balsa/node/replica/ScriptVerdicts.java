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
 * The verdicts that the log delivers to running scripts: permission to write or a kill, and the replies to queries
 * about the node. The first verdict on each question wins. A verdict follows its script in the log, so it is recorded
 * when it is committed, before it is applied. Thread-safe (synchronized).
 */
public final class ScriptVerdicts {
    /** A script that runs this many instructions (about half a second) before its first write needs a verdict. */
    public static final long UNASKED_INSTRUCTIONS = 100_000_000;

    /** The call number of the verdict on the script itself. */
    static final long MAY_WRITE = 0;

    private static final byte[] GO = {'G', 'O'};
    private static final byte[] KILL = {'K', 'I', 'L', 'L'};

    private final EntryReader reader = new EntryReader();
    private final Args args = new Args();
    private final Map<Asked, byte[]> received = new HashMap<>();

    private record Asked(long script, long call) {}

    /** Builds an entry that decides whether a script may write. */
    static ByteBuffer entry(long script, boolean mayWrite, long millis, long seed) {
        return entry(millis, seed, script, word(mayWrite));
    }

    /** Builds an entry that holds the reply to one call of a script. */
    static ByteBuffer answer(long script, long call, byte[] reply, long millis, long seed) {
        return entry(millis, seed, script, reply, call);
    }

    /** Encodes a verdict as GO or KILL. */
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

    /** Called when an entry is committed, before it is applied. */
    public void committed(ByteBuffer entry) {
        if (EntryReader.isVerdict(entry)) {
            onEntry(entry);
        }
    }

    private synchronized void onEntry(ByteBuffer entry) {
        if (isRead(entry)) {
            var _ = received.putIfAbsent(asked(), args.copy(3));
            notifyAll();
        }
    }

    /** Called when an entry is applied, at which point its script has ended. */
    void applied(ByteBuffer entry) {
        if (EntryReader.isVerdict(entry)) {
            forget(entry);
        }
    }

    private synchronized void forget(ByteBuffer entry) {
        if (isRead(entry)) {
            received.remove(asked());
        }
    }

    private boolean isRead(ByteBuffer entry) {
        return reader.wrap(entry).next(args) && (args.count() == 4 || args.count() == 5);
    }

    private Asked asked() {
        return new Asked(Long.parseLong(args.text(2)), args.count() == 4 ? MAY_WRITE : Long.parseLong(args.text(4)));
    }

    /** Returns whether a script may write, or null if there is no verdict yet. */
    public synchronized @Nullable Boolean on(long script) {
        byte[] word = received.get(new Asked(script, MAY_WRITE));
        return word == null ? null : isGo(word);
    }

    /** Returns whether the script's memory request number {@code times} was granted. */
    public boolean mayGrow(long script, long times) {
        return isGo(answer(script, -times));
    }

    /** Returns the reply to a call or, if {@code call} is negative, a memory verdict; null if there is none yet. */
    public synchronized byte @Nullable [] answer(long script, long call) {
        return received.get(new Asked(script, call));
    }

    /** Kills the running script unless it may continue. */
    public static void endUnless(boolean mayWrite) {
        if (!mayWrite) {
            throw new LimitExceeded("Script killed by user with SCRIPT KILL...");
        }
    }

    /** Waits up to {@code millis} for a verdict on the script or on one of its calls. */
    synchronized void await(long script, long call, long millis) {
        Asked asked = new Asked(script, call);
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        long left = millis;
        while (left > 0 && !received.containsKey(asked)) {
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
