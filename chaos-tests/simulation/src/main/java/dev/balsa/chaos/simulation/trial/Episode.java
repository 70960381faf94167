package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.RareState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A period in which faults overlap. All of them have healed before the next episode begins. */
public final class Episode<T> {
    private final Choices choices;
    private final int number;
    private final int millis;
    private final boolean followsCalm;
    private final boolean settles;
    private final List<Injection<T>> injections = new ArrayList<>();

    /**
     * A fault of the episode.
     *
     * @param trigger the state that the fault waits for after its time has come; null for none
     * @param seed chooses the victim and the details
     */
    record Injection<T>(int atMillis, @Nullable RareState trigger, Fault<? super T> fault, int forMillis, long seed) {}

    Episode(Choices choices, int number, boolean followsCalm) {
        this.followsCalm = followsCalm;
        this.choices = choices;
        this.number = number;
        this.millis = choices.pick(500, 1_000, 1_000, 2_000);
        this.settles = !choices.oneIn(3);
    }

    /** Returns the period in which the faults begin. */
    public int millis() {
        return millis;
    }

    /** Returns whether the system has recovered from an earlier episode. */
    public boolean followsCalm() {
        return followsCalm;
    }

    /** Returns whether the system must recover after the episode. Otherwise the next faults meet the recovery. */
    boolean settles() {
        return settles;
    }

    List<Injection<T>> injections() {
        return injections;
    }

    /** Adds a fault of a random duration, which sometimes outlasts all timeouts. */
    public void add(int atMillis, @Nullable RareState trigger, Fault<? super T> fault) {
        int longest = choices.oneIn(trigger == null ? 40 : 10) ? 14_000 : choices.pick(100, 1_000, 1_000, 2_500);
        add(atMillis, trigger, fault, choices.random.nextInt(1, longest));
    }

    public void add(int atMillis, @Nullable RareState trigger, Fault<? super T> fault, int forMillis) {
        Injection<T> injection = new Injection<>(atMillis, trigger, fault, forMillis, choices.random.nextLong());
        if (choices.includes("episode " + number + ": " + fault + " at " + atMillis + " ms"
                + (trigger == null ? "" : " and then at '" + trigger + "'")
                + (fault instanceof Failure ? ", for " + forMillis + " ms" : ""))) {
            injections.add(injection);
        }
    }

    /** Adds a few faults at random times. One in {@code odds} waits for a trigger. */
    public void addSome(List<Fault<? super T>> faults, List<RareState> triggers, int odds) {
        for (int at : choices.random
                .ints(choices.pick(1, 2, 3, 6), 0, millis)
                .sorted()
                .toArray()) {
            Fault<? super T> fault = choices.any(faults);
            add(at, choices.oneIn(odds) || fault.equals(Failure.STALL_THREAD) ? choices.any(triggers) : null, fault);
        }
    }
}
