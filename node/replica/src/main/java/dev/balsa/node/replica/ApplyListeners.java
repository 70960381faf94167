package dev.balsa.node.replica;

import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.state.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link ApplyListener}s of a replica. They change on the group's loop, between two entries. */
public final class ApplyListeners implements ApplyListener {
    private final Consumer<@Nullable ChangeRecorder> installRecorder;
    /** Replaced on each change, so that a listener may remove itself during a call. */
    private List<ApplyListener> all = List.of();

    private KeyEventSink events = KeyEventSink.NONE;
    private KeyChanges.@Nullable Listener keys;

    ApplyListeners(Consumer<@Nullable ChangeRecorder> installRecorder) {
        this.installRecorder = installRecorder;
    }

    /** Adds a listener unless it is attached already. */
    public void add(ApplyListener listener) {
        install(Stream.concat(all.stream(), Stream.of(listener)).distinct().toList());
    }

    public void remove(ApplyListener listener) {
        install(all.stream().filter(other -> !other.equals(listener)).toList());
    }

    private void install(List<ApplyListener> listeners) {
        events = only(listeners, KeyEventSink.class).orElse(KeyEventSink.NONE);
        keys = only(listeners, KeyChanges.Listener.class).orElse(null);
        installRecorder.accept(those(listeners, ChangeRecorder.class)
                .reduce(ApplyListeners::nest)
                .orElse(null));
        all = listeners;
    }

    private static <T> Stream<T> those(List<ApplyListener> listeners, Class<T> hook) {
        return listeners.stream().filter(hook::isInstance).map(hook::cast);
    }

    private static <T> Optional<T> only(List<ApplyListener> listeners, Class<T> hook) {
        return those(listeners, hook).reduce((_, _) -> {
            throw new IllegalStateException("a replica supports one " + hook.getName());
        });
    }

    private static ChangeRecorder nest(ChangeRecorder outer, ChangeRecorder inner) {
        return (command, call) -> outer.run(
                new Command(
                        command.spec(),
                        command.word(),
                        nested -> inner.run(command, nested),
                        command.subcommands(),
                        command.refusal(),
                        command.events(),
                        command.export(),
                        command.runsScript(),
                        command.requires(),
                        command.localState(),
                        command.readsValues()),
                call);
    }

    KeyEventSink events() {
        return events;
    }

    KeyChanges.@Nullable Listener keys() {
        return keys;
    }

    @Override
    public void removed(int database, byte[] key) {
        all.forEach(listener -> listener.removed(database, key));
    }

    @Override
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        all.forEach(listener -> listener.fieldsExpired(database, key, fields));
    }

    @Override
    public void entryEnds(ReplicaState state) {
        for (ApplyListener listener : all) {
            listener.entryEnds(state);
        }
    }

    @Override
    public void published(boolean shard, byte[] channel, byte[] message) {
        all.forEach(listener -> listener.published(shard, channel, message));
    }

    @Override
    public void savepoint() {
        for (ApplyListener listener : all) {
            listener.savepoint();
        }
    }

    @Override
    public void rolledBack() {
        all.forEach(ApplyListener::rolledBack);
    }

    @Override
    public void entryBegins() {
        for (ApplyListener listener : all) {
            listener.entryBegins();
        }
    }

    @Override
    public void applied(long index, boolean exact) {
        for (ApplyListener listener : all) {
            listener.applied(index, exact);
        }
    }

    @Override
    public void leads(boolean leader) {
        all.forEach(listener -> listener.leads(leader));
    }

    @Override
    public void closed() {
        all.forEach(ApplyListener::closed);
    }

    @Override
    public void skipped(long index) {
        all.forEach(listener -> listener.skipped(index));
    }

    @Override
    public void replaced() {
        all.forEach(ApplyListener::replaced);
    }
}
