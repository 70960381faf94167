package dev.balsa.chaos.nemesis;

/** A fault found no target, for example because no process reached its tripwire. A later attempt may succeed. */
public final class FaultMissedException extends RuntimeException {
    FaultMissedException(String reason) {
        super(reason);
    }
}
