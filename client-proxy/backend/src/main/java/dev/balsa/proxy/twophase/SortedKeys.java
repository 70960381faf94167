package dev.balsa.proxy.twophase;

import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.KeyNames;
import dev.balsa.proxy.twophase.CrossGroupCommand.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the keys that a command needs in addition to those it names: the keys formed by SORT patterns. The coordinator
 * group verifies that the elements have not changed since. Used once, on an event loop.
 */
final class SortedKeys {
    /** The assumed overhead per key, charged against {@code cross-group-max-bytes}. */
    private static final int KEY_BYTES = 128;

    private final GroupClient client;
    private final ArrayDeque<Source> sources = new ArrayDeque<>();
    private final List<byte[]> keys;
    private final Consumer<List<byte[]>> then;
    private final Consumer<String> failed;
    private long bytes;

    /** A key whose elements a SORT may read. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Source(Step sort, byte[] key) {}

    /** @param then called with all keys on success; otherwise {@code failed} is called with an error line */
    SortedKeys(GroupClient client, CrossGroupCommand command, Consumer<List<byte[]>> then, Consumer<String> failed) {
        this.client = client;
        this.keys = new ArrayList<>(command.keys());
        this.then = then;
        this.failed = failed;
        List<Step> steps = command.steps();
        for (int i = 0; i < steps.size() && remainingBytes() >= 0; i++) {
            if (SortPatterns.hasAny(steps.get(i).entry(), steps.get(i).args())) {
                addSources(steps.get(i), steps.subList(0, i));
            }
        }
    }

    /** A transaction may fill the key before sorting it, from other keys or from its own arguments. */
    private void addSources(Step sort, List<Step> before) {
        Set<byte[]> filled = new TreeSet<>(Arrays::compare);
        filled.add(sort.args().copy(1));
        for (Step step : before.reversed()) {
            List<byte[]> named = new ArrayList<>();
            new KeyNames().addTo(named, step.entry(), step.args());
            if (step.entry().writes() && named.stream().anyMatch(filled::contains)) {
                filled.addAll(named);
                add(sort, RequestBytes.words(step.args()));
            }
        }
        filled.forEach(key -> sources.add(new Source(sort, key)));
    }

    private void add(Step sort, List<byte[]> elements) {
        for (int i = 0; i < elements.size() && remainingBytes() >= 0; i++) {
            for (byte[] key : SortPatterns.keys(sort.args(), elements.get(i))) {
                keys.add(key);
                bytes += KEY_BYTES + key.length;
            }
        }
    }

    private long remainingBytes() {
        return client.limits().crossGroupMaxBytes() - bytes;
    }

    void start() {
        Source source = sources.poll();
        if (remainingBytes() < 0) {
            failed.accept("ERR the keys formed by the SORT patterns exceed cross-group-max-bytes: give them the hash"
                    + " tag of the sorted key");
        } else if (source == null) {
            then.accept(keys);
        } else {
            byte[] key = source.key;
            client.in(source.sort.database())
                    .ask(
                            client.slots().groupOf(key),
                            RequestBytes.words(
                                    "SORT_RO", key, "BY", "nosort", "LIMIT", 0, remainingBytes() / KEY_BYTES + 1),
                            reply -> take(source.sort, reply));
        }
    }

    private void take(Step sort, byte[] reply) {
        if (reply[0] != '-') {
            add(sort, ReplyBytes.bulks(reply, 0));
        } else if (!ReplyBytes.errorLine(reply).startsWith("WRONGTYPE")) {
            failed.accept(ReplyBytes.errorLine(reply));
            return;
        }
        client.clock().schedule(0, this::start);
    }
}
