package dev.balsa.proto.command;

/** Receives the positions of a request's keys, one at a time. */
@FunctionalInterface
public interface KeySink {
    /** Reports that argument {@code position} is a key. */
    void key(int position);
}
