package dev.balsa.node.search;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.search.Partial;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The searches of a replica that did not end within their request. They continue in the background, and their
 * frontends repeat the requests until they get the answers. Owned by the engine thread.
 */
public final class LongSearches {
    private static final long FIRST_SLICE_NANOS = 3_000_000;
    private static final long SLICE_NANOS = 1_000_000;
    /** A search or an answer is dropped if its frontend has not asked for it within this time. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Reading the clock costs as much as a short step. */
    private static final int STEPS_PER_READING = 8;

    /** The oldest searches take turns. Their number bounds the memory of intermediate results. */
    private static final int CONCURRENT = 2;

    private final Keyspace keyspace;
    private final LongSupplier nanos;
    private final Map<String, Job> jobs = new HashMap<>();
    private final ArrayDeque<Job> running = new ArrayDeque<>();
    private Runnable onPause = () -> {};
    private int turn;

    private static final class Job {
        final Search search;
        final Function<Partial.Outcome, Partial> answer;
        Partial.@Nullable Encoder encoder;
        byte @Nullable [] result;
        long askedNanos;

        Job(Search search, Function<Partial.Outcome, Partial> answer) {
            this.search = search;
            this.answer = answer;
        }

        Index index() {
            return search.view().index();
        }

        boolean hasEnded() {
            return result != null;
        }
    }

    LongSearches(Keyspace keyspace, LongSupplier nanos) {
        this.keyspace = keyspace;
        this.nanos = nanos;
    }

    void onPause(Runnable listener) {
        onPause = listener;
    }

    /**
     * Runs the first slice of a search, and returns its outcome so far.
     *
     * @param id the frontend's name for the search
     * @param answer describes the state that the search begins with
     */
    public Partial.Outcome start(String id, Search search, Function<Partial.Outcome, Partial> answer) {
        Partial.Outcome outcome = search.run(after(FIRST_SLICE_NANOS));
        if (!(outcome instanceof Partial.Running)) {
            return outcome;
        }
        Job job = new Job(search, answer);
        job.askedNanos = nanos.getAsLong();
        jobs.put(id, job);
        running.add(job);
        job.index().views().add(search.view());
        onPause.run();
        return outcome;
    }

    /** Returns the encoded answer of a search so far, or null if this replica does not have the search. */
    public byte @Nullable [] poll(String id) {
        Job job = jobs.get(id);
        if (job == null) {
            return null;
        }
        job.askedNanos = nanos.getAsLong();
        if (job.hasEnded()) {
            jobs.remove(id);
        }
        return job.hasEnded()
                ? job.result
                : job.answer.apply(new Partial.Running()).toBytes();
    }

    /** Drops the answers that no frontend has fetched. Returns true if a later call may have more to drop. */
    public boolean dropAbandoned() {
        jobs.values().removeIf(job -> job.hasEnded() && isAbandoned(job));
        return !jobs.isEmpty();
    }

    private boolean isAbandoned(Job job) {
        return nanos.getAsLong() - job.askedNanos > ABANDONED_NANOS;
    }

    private BooleanSupplier after(long sliceNanos) {
        long began = nanos.getAsLong();
        int[] steps = {0};
        return () -> ++steps[0] % STEPS_PER_READING == 0 && nanos.getAsLong() - began > sliceNanos;
    }

    public boolean hasWork() {
        return !running.isEmpty();
    }

    /** Runs a slice of one of the oldest searches. */
    void step() {
        if (running.isEmpty()) {
            return;
        }
        running.stream()
                .map(Job::index)
                .distinct()
                .filter(index -> index.views().areFull())
                .toList()
                .forEach(this::finish);
        turn = (turn + 1) % CONCURRENT;
        Job job = running.stream().skip(turn).findFirst().orElse(running.peek());
        if (job != null && isAbandoned(job)) {
            end(job, new Partial.Building());
        } else if (job != null) {
            run(job, after(SLICE_NANOS));
        }
    }

    /** Runs the searches of an index to their ends. */
    void finish(Index index) {
        of(index).forEach(job -> run(job, () -> false));
    }

    /** Ends the searches of an index whose keys have been replaced. Their frontends start them again. */
    void cancel(Index index) {
        of(index).forEach(job -> end(job, new Partial.Building()));
    }

    private List<Job> of(Index index) {
        return running.stream().filter(job -> job.index().equals(index)).toList();
    }

    /** Never throws, because a command of the log may have to finish a search, which other replicas do not have. */
    private void run(Job job, BooleanSupplier mustPause) {
        try {
            if (job.encoder == null) {
                Partial.Outcome outcome = keyspace.atTime(
                        job.search.view().millis(), () -> Search.orRefusal(() -> job.search.run(mustPause)));
                if (outcome instanceof Partial.Running) {
                    return;
                }
                job.encoder = job.answer.apply(outcome).new Encoder();
            }
            while (job.encoder.writeNext()) {
                if (mustPause.getAsBoolean()) {
                    return;
                }
            }
            end(job, job.encoder.bytes());
        } catch (RuntimeException bug) {
            keyspace.listener().failed("search", bug);
            end(job, new Partial.Refused("ERR internal error in the search: see the server's log"));
        }
    }

    private void end(Job job, Partial.Outcome outcome) {
        end(job, job.answer.apply(outcome).toBytes());
    }

    private void end(Job job, byte[] result) {
        job.result = result;
        job.encoder = null;
        running.remove(job);
        job.index().views().remove(job.search.view());
    }
}
