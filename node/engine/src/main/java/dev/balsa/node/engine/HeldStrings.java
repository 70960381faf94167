package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Long strings that are being read in slices. They stay unchanged even if their keys are modified or removed. Owned by
 * the engine thread.
 */
public final class HeldStrings {
    private final Slabs slabs;
    private final ValueSpace.Frees frees;
    /** Almost always empty, and never long. */
    private final List<Pin> readings = new ArrayList<>();

    HeldStrings(Slabs slabs, ValueSpace.Frees frees) {
        this.slabs = slabs;
        this.frees = frees;
    }

    private static final class Pin {
        final long ref;
        int readers;
        boolean left;

        Pin(long ref) {
            this.ref = ref;
        }
    }

    /** Keeps the string unchanged until {@link Held#close}. */
    Held hold(long ref) {
        Pin reading = find(ref);
        if (reading == null) {
            reading = new Pin(ref);
            readings.add(reading);
        }
        Pin held = reading;
        held.readers++;
        return () -> {
            if (--held.readers == 0) {
                readings.remove(held);
                if (held.left) {
                    RefStack refs = new RefStack(slabs);
                    refs.push(ref);
                    frees.inSlices(refs, slabs.capacity(ref));
                }
            }
        };
    }

    private @Nullable Pin find(long ref) {
        for (Pin reading : readings) {
            if (reading.ref == ref) {
                return reading;
            }
        }
        return null;
    }

    boolean isHeld(long ref) {
        return !readings.isEmpty() && find(ref) != null;
    }

    /** Records that the key no longer refers to the string; false if the string has no readers. */
    boolean left(long ref) {
        Pin reading = readings.isEmpty() ? null : find(ref);
        if (reading != null) {
            reading.left = true;
        }
        return reading != null;
    }

    /** Bytes that only the readers keep allocated. */
    public long deferredBytes() {
        long bytes = 0;
        for (Pin reading : readings) {
            bytes += reading.left ? slabs.capacity(reading.ref) : 0;
        }
        return bytes;
    }
}
