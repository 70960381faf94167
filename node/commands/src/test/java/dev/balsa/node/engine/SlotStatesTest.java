package dev.balsa.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.state.SlotStates;
import dev.balsa.node.state.SlotStates.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Exhaustively model-checks the migration of one slot between two groups. The value changes, the source's leader
 * changes at any time, and messages to the target are delayed, duplicated, reordered or lost. Sent messages remain
 * deliverable forever, so duplication and loss need no separate steps.
 */
class SlotStatesTest {
    private static final int WRITES = 2;
    private static final int NOTHING = 3;
    private static final BitSet SLOT = BitSet.valueOf(new long[] {1});

    /** Planted protocol bugs; the search must find each. */
    enum Mistake {
        NONE,
        RESUMES_BY_A_TIMEOUT,
        OWNS_WITHOUT_FENCE,
        TAKES_TWICE,
        PIECES_OF_ANOTHER_ATTEMPT,
        PIECES_OUT_OF_ORDER,
        FORGETS_A_REFUSAL
    }

    /**
     * The complete state of the model.
     *
     * @param source the number of the source's slot state; {@code target} is that of the target
     * @param value the value at the source; {@code copied} is the value at the target, -1 = none
     * @param written the number of acknowledged writes
     * @param leader the source's leader; each leader makes one attempt, which has the leader's number
     * @param pieces the pieces sent, one decimal digit per leader; {@code last} is what each saw at its fence, 0 = none
     *     yet
     * @param sent the messages to the target, one bit each; {@code received} holds the replies
     */
    private record World(
            int source,
            int target,
            int value,
            int copied,
            int written,
            int leader,
            int pieces,
            int dirty,
            int last,
            long sent,
            int received) {}

    private final List<byte[]> states = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Map<String, int[]> known = new HashMap<>();
    private Mistake mistake = Mistake.NONE;

    @Test
    void nothing_is_lost_and_nothing_is_in_two_groups_whatever_happens() {
        assertThat(search()).isNull();
    }

    @ParameterizedTest
    @EnumSource(value = Mistake.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void mistakes_are_found(Mistake planted) {
        mistake = planted;
        assertThat(search()).isNotNull();
    }

    /** Returns the first state that violates an invariant. */
    private @Nullable World search() {
        SlotStates empty = new SlotStates();
        empty.begin(new BitSet());
        SlotStates full = new SlotStates();
        full.begin(SLOT);
        World first = new World(number(full), number(empty), 0, -1, 0, 1, 0, 0, 0, 0, 0);
        Set<World> seen = new HashSet<>(Set.of(first));
        ArrayDeque<World> next = new ArrayDeque<>(seen);
        boolean moved = false;
        while (!next.isEmpty()) {
            World world = next.remove();
            if (isWrong(world)) {
                return world;
            }
            moved |= holds(world.target);
            for (World following : after(world)) {
                if (seen.add(following)) {
                    next.add(following);
                }
            }
        }
        assertThat(moved).isTrue();
        return null;
    }

    private boolean isWrong(World world) {
        boolean here = holds(world.source);
        boolean there = holds(world.target);
        boolean waits = ask(world.source, "waits", slots -> slots.isLeaving(0) ? 1 : 0)[1] == 1;
        return here && there
                || !here && !there && !waits
                || here && world.value != world.written
                || there && world.copied != world.written;
    }

    private boolean holds(int state) {
        return ask(state, "holds", slots -> slots.holds(0) ? 1 : 0)[1] == 1;
    }

    // -- transitions ----------------------------------------------------------------------------------------------

    private List<World> after(World now) {
        List<World> all = new ArrayList<>();
        if (now.written < WRITES && holds(now.source)) {
            all.add(new World(
                    now.source,
                    now.target,
                    now.value + 1,
                    now.copied,
                    now.written + 1,
                    now.leader,
                    now.pieces,
                    3,
                    now.last,
                    now.sent,
                    now.received));
        }
        if (now.written < WRITES && holds(now.target)) {
            all.add(new World(
                    now.source,
                    now.target,
                    now.value,
                    now.copied + 1,
                    now.written + 1,
                    now.leader,
                    now.pieces,
                    now.dirty,
                    now.last,
                    now.sent,
                    now.received));
        }
        if (now.leader == 1) {
            all.add(new World(
                    now.source,
                    now.target,
                    now.value,
                    now.copied,
                    now.written,
                    2,
                    now.pieces,
                    now.dirty,
                    now.last,
                    now.sent,
                    now.received));
        }
        lead(now, all);
        for (int attempt = 1; attempt <= 2; attempt++) {
            send(now, attempt, all);
        }
        for (int message = 0; message < Long.SIZE; message++) {
            if ((now.sent >>> message & 1) == 1) {
                all.add(deliver(now, message));
            }
        }
        return all;
    }

    /** Adds the transitions that append to the log, which only the source's leader can take. */
    private void lead(World now, List<World> all) {
        int attempt = now.leader;
        int waiting = ask(
                now.source,
                "departure",
                slots -> slots.outgoing() == null ? 0 : (int) slots.outgoing().attempt())[1];
        if (waiting == 0) {
            int pieces = now.pieces / (attempt == 1 ? 1 : 10) % 10;
            boolean there = pieces > 0 && (now.received >>> bit(attempt, pieces) & 1) == 1;
            if (there && digit(now.last, attempt) == 0) {
                int[] fenced = ask(now.source, "fence" + attempt, slots -> slots.fence(attempt, 1, SLOT) ? 1 : 0);
                if (fenced[1] == 1) {
                    all.add(last(source(now, fenced[0]), attempt));
                }
                if (mistake == Mistake.OWNS_WITHOUT_FENCE) {
                    all.add(last(now, attempt));
                }
            }
            all.add(sent(now, message(attempt, 0, NOTHING, 3)));
            return;
        }
        all.add(sent(now, message(waiting, 0, NOTHING, 3)));
        for (Outcome outcome : new Outcome[] {Outcome.OWNED, Outcome.REFUSED}) {
            boolean reported = (now.received >>> bit(waiting, 4 + outcome.ordinal()) & 1) == 1;
            if (reported || mistake == Mistake.RESUMES_BY_A_TIMEOUT && outcome == Outcome.REFUSED) {
                all.add(source(
                        now,
                        ask(
                                now.source,
                                outcome.name() + waiting,
                                slots -> (outcome == Outcome.OWNED ? slots.given(waiting) : slots.kept(waiting))
                                        ? 1
                                        : 0)[0]));
            }
        }
    }

    /** Adds the messages that an attempt sends, whether or not its sender is still the leader. */
    private void send(World now, int attempt, List<World> all) {
        boolean begun = (now.received >>> bit(attempt, 0) & 1) == 1;
        int pieces = now.pieces / (attempt == 1 ? 1 : 10) % 10;
        boolean fenced = digit(now.last, attempt) != 0;
        if (now.leader == attempt && pieces == 0) {
            all.add(sent(now, message(attempt, 0, NOTHING, 0)));
        }
        boolean changed = (now.dirty & attempt) != 0;
        boolean there = pieces == 0 ? begun : (now.received >>> bit(attempt, pieces) & 1) == 1;
        if (there && !fenced && pieces < 2 && (pieces == 0 || changed)) {
            World next = sent(now, message(attempt, pieces + 1, now.value, 1));
            all.add(new World(
                    next.source,
                    next.target,
                    next.value,
                    next.copied,
                    next.written,
                    next.leader,
                    next.pieces + (attempt == 1 ? 1 : 10),
                    next.dirty & ~attempt,
                    next.last,
                    next.sent,
                    next.received));
        }
        if (fenced) {
            int value = digit(now.last, attempt) - 1;
            all.add(sent(now, message(attempt, pieces + 1, value, 2)));
        }
    }

    /** The attempt's replica applies the fence, which fixes the changes since the last piece. */
    private static World last(World now, int attempt) {
        int value = (now.dirty & attempt) != 0 ? now.value : NOTHING;
        return new World(
                now.source,
                now.target,
                now.value,
                now.copied,
                now.written,
                now.leader,
                now.pieces,
                now.dirty,
                now.last + (value + 1) * (attempt == 1 ? 1 : 10),
                now.sent,
                now.received);
    }

    private static int digit(int of, int attempt) {
        return of / (attempt == 1 ? 1 : 10) % 10;
    }

    private static int bit(int attempt, int what) {
        return (attempt - 1) * 8 + what;
    }

    /** @param kind 0 TAKE, 1 PUT, 2 OWN, 3 REFUSE */
    private static int message(int attempt, int piece, int value, int kind) {
        int place = switch (kind) {
            case 0 -> 0;
            case 3 -> 1;
            case 1 -> 2 + (piece - 1) * 3 + value;
            default -> 8 + (piece - 1) * 4 + value;
        };
        return (attempt - 1) * 24 + place;
    }

    private static World sent(World now, int message) {
        return new World(
                now.source,
                now.target,
                now.value,
                now.copied,
                now.written,
                now.leader,
                now.pieces,
                now.dirty,
                now.last,
                now.sent | 1L << message,
                now.received);
    }

    private static World source(World now, int state) {
        return new World(
                state,
                now.target,
                now.value,
                now.copied,
                now.written,
                now.leader,
                now.pieces,
                now.dirty,
                now.last,
                now.sent,
                now.received);
    }

    // -- the target -----------------------------------------------------------------------------------------------

    private World deliver(World now, int message) {
        int attempt = message / 24 + 1;
        int place = message % 24;
        if (place == 0) {
            int[] taken = ask(now.target, "take" + attempt, slots -> {
                boolean known = slots.open().containsValue((long) attempt);
                return slots.take(0, attempt, 1, SLOT) ? known ? 1 : 2 : 0;
            });
            boolean drops = taken[1] == 2 || taken[1] == 1 && mistake == Mistake.TAKES_TWICE;
            return target(now, taken[0], drops ? -1 : now.copied, taken[1] > 0 ? bit(attempt, 0) : -1);
        }
        if (place == 1) {
            int[] outcomes = mistake == Mistake.FORGETS_A_REFUSAL && !holds(now.target)
                    ? new int[] {now.target, Outcome.REFUSED.ordinal()}
                    : ask(
                            now.target,
                            "refuse" + attempt,
                            slots -> slots.refuse(0, attempt).ordinal());
            return target(now, outcomes[0], now.copied, bit(attempt, 4 + outcomes[1]));
        }
        boolean owns = place >= 8;
        int piece = owns ? (place - 8) / 4 + 1 : (place - 2) / 3 + 1;
        int value = owns ? (place - 8) % 4 : (place - 2) % 3;
        int[] taken = ask(now.target, "piece" + attempt + piece, slots -> takes(slots, attempt, piece) ? 1 : 0);
        int copied = taken[1] == 1 && value != NOTHING ? value : now.copied;
        if (owns) {
            int[] outcomes = ask(
                    taken[0],
                    (taken[1] == 1 ? "own" : "refuse") + attempt,
                    slots -> (taken[1] == 1 ? slots.own(0, attempt) : slots.refuse(0, attempt)).ordinal());
            return target(now, outcomes[0], copied, bit(attempt, 4 + outcomes[1]));
        }
        int[] has = ask(taken[0], "has" + attempt + piece, slots -> slots.has(0, attempt, piece) ? 1 : 0);
        return target(now, taken[0], copied, has[1] == 1 ? bit(attempt, piece) : -1);
    }

    private boolean takes(SlotStates slots, int attempt, int piece) {
        for (int any = 1; any < 9 && mistake == Mistake.PIECES_OUT_OF_ORDER; any++) {
            if (slots.tryAccept(0, attempt, any)) {
                return true;
            }
        }
        return slots.tryAccept(0, attempt, piece)
                || mistake == Mistake.PIECES_OF_ANOTHER_ATTEMPT && slots.tryAccept(0, 3 - attempt, piece);
    }

    private static World target(World now, int state, int copied, int answer) {
        return new World(
                now.source,
                state,
                now.value,
                copied,
                now.written,
                now.leader,
                now.pieces,
                now.dirty,
                now.last,
                now.sent,
                answer < 0 ? now.received : now.received | 1 << answer);
    }

    // -- the real class, with each step memoized ------------------------------------------------------------------

    /** Returns the state after a step, and the step's result. */
    private int[] ask(int state, String step, Function<SlotStates, Integer> body) {
        return known.computeIfAbsent(state + step, _ -> {
            SlotStates slots = new SlotStates();
            slots.restore(states.get(state));
            int outcome = body.apply(slots);
            return new int[] {number(slots), outcome};
        });
    }

    private int number(SlotStates slots) {
        byte[] bytes = slots.toBytes();
        return numbers.computeIfAbsent(Arrays.toString(bytes), _ -> {
            states.add(bytes);
            return states.size() - 1;
        });
    }
}
