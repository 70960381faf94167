package dev.balsa.proxy.pubsub;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a group's log entries produce: keyspace events and the messages of scripts. Every replica computes
 * and retains them under the index of their entry, and the leader sends them. A new leader can therefore continue where
 * each process stopped receiving. Called on the group's loop.
 */
public final class GroupStream {
    private final Broker broker;
    final int group;
    final MessageLog log = new MessageLog();
    /** The index up to which all messages have been appended. */
    volatile long end;
    /** False if other replicas may assign some expiry events to other indexes than this one. */
    volatile boolean exact = true;

    boolean leads;

    /** Set while an entry is being applied that has produced messages. */
    private volatile @Nullable CompletableFuture<Boolean> entry;

    GroupStream(Broker broker, int group) {
        this.broker = broker;
        this.group = group;
    }

    /**
     * Adds the messages of an entry.
     *
     * @param whole false if keys have expired whose events are still to come
     */
    public void applied(long index, List<Publication> messages, boolean whole) {
        if (messages.isEmpty() && whole && exact) {
            end = Math.max(end, index);
        } else {
            broker.applied(this, index, messages, whole);
        }
        endEntry();
    }

    /** Called when the current entry has produced a message. Replies to its commands can precede {@link #applied}. */
    public void expectMessages() {
        if (entry == null) {
            entry = new CompletableFuture<>();
        }
    }

    /** Completes when the messages that have been produced so far are in the stream. Any thread. */
    CompletableFuture<Boolean> entryEnded() {
        return Objects.requireNonNullElseGet(entry, () -> CompletableFuture.completedFuture(true));
    }

    private void endEntry() {
        CompletableFuture<Boolean> ended = entry;
        if (ended != null) {
            entry = null;
            ended.complete(true);
        }
    }

    public void leads(boolean value) {
        broker.leads(this, value);
    }

    /** Called when a snapshot has replaced the entries up to the index. */
    public void restored(long index) {
        synchronized (broker) {
            log.restartAt(index);
            end = index;
            exact = true;
        }
        endEntry();
    }

    public void close() {
        broker.remove(this);
        endEntry();
    }
}
