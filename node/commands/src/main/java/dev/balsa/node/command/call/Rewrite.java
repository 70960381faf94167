package dev.balsa.node.command.call;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The effect of a command on the change stream, as the command states it. A command uses this where its text would mean
 * something else later, or to a server that lacks one of its options. Owned by the engine thread.
 */
public final class Rewrite {
    /** Discards everything: no consumer reads the change stream. */
    public static final Rewrite DISCARD = new Rewrite(0);

    private static final int WORD_BYTES = 24;

    private final long maxBytes;
    private final boolean wanted;
    private final List<List<byte[]>> commands = new ArrayList<>();
    private long heapBytes;
    private int resultAt;
    private boolean used;

    /** @param maxBytes the heap for the commands of one effect */
    public Rewrite(long maxBytes) {
        this.maxBytes = maxBytes;
        wanted = maxBytes > 0;
    }

    /** Returns whether a consumer reads the change stream. If not, a command need not work out its effect. */
    public boolean isWanted() {
        return wanted;
    }

    /** Suppresses the command's own text; the effect consists of what is added. */
    public void replaceCommand() {
        if (wanted) {
            used = true;
        }
    }

    /** Adds a command. A word is a byte array, a list of words, or an object that is converted to a string. */
    public void add(Object... words) {
        if (wanted && !isTooLarge()) {
            used = true;
            List<byte[]> command = new ArrayList<>();
            flatten(List.of(words), command);
            commands.add(command);
        }
    }

    private void flatten(List<?> words, List<byte[]> into) {
        for (Object word : words) {
            if (word instanceof List<?> several) {
                flatten(several, into);
            } else if (!isTooLarge()) {
                into.add(word instanceof byte[] bytes ? bytes : word.toString().getBytes(StandardCharsets.ISO_8859_1));
                heapBytes += WORD_BYTES + into.getLast().length;
            }
        }
    }

    /** Returns whether {@link #commands} is incomplete. */
    public boolean isTooLarge() {
        return heapBytes > maxBytes;
    }

    /** The effect is the value that the command leaves under the key in this argument. */
    public void result(int argument) {
        if (wanted) {
            used = true;
            resultAt = argument;
        }
    }

    public boolean isUsed() {
        return used;
    }

    public List<List<byte[]>> commands() {
        return commands;
    }

    /** Returns the argument given to {@link #result}, or 0. */
    public int resultAt() {
        return resultAt;
    }

    public void clear() {
        if (used) {
            commands.clear();
            heapBytes = 0;
            resultAt = 0;
            used = false;
        }
    }
}
