package dev.balsa.proto.series;

/** A value at a time in milliseconds. */
public record Sample(long time, double value) {
    /** Returns the value at a time on the line to a later sample. */
    double interpolate(Sample later, double at) {
        return value + (later.value - value) * ((at - time) / (later.time - time));
    }
}
