package dev.balsa.node.engine.value;

/** A consumer of a group: its seen and active times, and the IDs delivered to it and not yet acknowledged. */
public final class StreamConsumer {
    static final long OBJECT_BYTES = 120;

    final long epoch;
    final int number;
    private final byte[] name;
    private final IdMap pending;
    private long seenMillis;
    private long activeMillis;

    StreamConsumer(ValueSpace space, int number, byte[] name, long seenMillis, long activeMillis) {
        this(space, number, name, new IdMap(space, 0), seenMillis, activeMillis);
    }

    private StreamConsumer(
            ValueSpace space, int number, byte[] name, IdMap pending, long seenMillis, long activeMillis) {
        epoch = space.epoch();
        this.number = number;
        this.name = name;
        this.pending = pending;
        this.seenMillis = seenMillis;
        this.activeMillis = activeMillis;
    }

    StreamConsumer fork(ValueSpace space) {
        return new StreamConsumer(space, number, name, pending.fork(space), seenMillis, activeMillis);
    }

    StreamConsumer copy(ValueSpace space) {
        return new StreamConsumer(space, number, name, pending.copy(), seenMillis, activeMillis);
    }

    /** The name; must not be modified. */
    public byte[] name() {
        return name;
    }

    /** The pending IDs only; the group holds their delivery details. */
    public IdMap pending() {
        return pending;
    }

    /** The time of the consumer's last request. */
    public long seenMillis() {
        return seenMillis;
    }

    /** The time of the last delivery to the consumer; -1 = never. */
    public long activeMillis() {
        return activeMillis;
    }

    /** Records a request. */
    public void seen(long millis) {
        seenMillis = millis;
    }

    /** Records a delivery. */
    public void active(long millis) {
        activeMillis = millis;
    }
}
