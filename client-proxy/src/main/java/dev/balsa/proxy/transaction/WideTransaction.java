package dev.balsa.proxy.transaction;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.RequestBytes;
import dev.balsa.proxy.route.WideCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The queue of a transaction whose keys belong to several groups, with what its client watches. Used once. */
final class WideTransaction implements WideCommand {
    private final List<byte[]> keys;
    private final List<byte[]> commands;
    private final boolean needsMemory;
    private final BiConsumer<Args, Integer> teller;
    private final Map<Integer, List<byte[]>> marks = new TreeMap<>();
    private final Map<Integer, Args> releases = new TreeMap<>();

    /**
     * @param keys of its commands
     * @param commands each with its database and number of words before it
     * @param teller sends a group what needs no answer
     */
    WideTransaction(List<byte[]> keys, Args commands, boolean needsMemory, WatchedKeys watched,
            BiConsumer<Args, Integer> teller) {
        this.keys = new ArrayList<>(keys);
        this.keys.addAll(watched.names());
        this.commands = RequestBytes.words(commands);
        this.needsMemory = needsMemory;
        this.teller = teller;
        for (int group : watched.groups()) {
            RequestBuilder words = new RequestBuilder();
            watched.appendTo(words, group);
            marks.put(group, RequestBytes.words(words.request()));
            releases.put(group, watched.release(group));
        }
    }

    @Override
    public List<byte[]> keys() {
        return keys;
    }

    @Override
    public List<byte[]> words(int home) {
        List<byte[]> words = RequestBytes.words(Args.of("BALSA", needsMemory ? "EXEC" : "EXECFREE"));
        words.addAll(marks(home));
        words.addAll(commands);
        return words;
    }

    @Override
    public boolean needsMemory() {
        return needsMemory;
    }

    @Override
    public Set<Integer> marked() {
        return marks.keySet();
    }

    @Override
    public List<byte[]> marks(int group) {
        return marks.getOrDefault(group, NO_MARKS);
    }

    /** The group that has run it has taken its watchers away itself. */
    @Override
    public void ended(int home) {
        releases.forEach((group, release) -> {
            if (group != home) {
                teller.accept(release, group);
            }
        });
    }
}
