package dev.balsa.node.change;

import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Repeats an idempotent request to a leader until an election must have ended. Stateless. */
public final class LeaderRetry {
    private static final int ATTEMPTS = 10;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Limits the attempts that each end in a timeout. A leader that hangs always leaves one for its successor. */
    private static final long TOTAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Finds the leader and sends the request once. */
    @FunctionalInterface
    public interface Request<T> {
        /** @throws IOException if another attempt may succeed */
        T send() throws IOException, InterruptedException;
    }

    private LeaderRetry() {}

    /** @param extraWaitMillis returns the time by which slow nodes prolong an election */
    public static <T> T send(Scheduler scheduler, LongSupplier extraWaitMillis, Request<T> request)
            throws IOException, InterruptedException {
        long start = scheduler.nanos();
        for (int attempt = 1; ; attempt++) {
            try {
                return request.send();
            } catch (IOException e) {
                long nanos = scheduler.nanos() - start;
                if ((attempt >= ATTEMPTS || attempt > 1 && nanos > TOTAL_NANOS)
                        && TimeUnit.NANOSECONDS.toMillis(nanos) >= extraWaitMillis.getAsLong()) {
                    throw e;
                }
            }
            scheduler.sleep(PAUSE_NANOS);
        }
    }

    /** Returns the reply, unless it is an error that asks for another attempt. */
    public static RespReply fromLeader(RespReply reply) throws IOException {
        if (reply instanceof RespReply.Error(String line)
                && Stream.of("MOVED", "CLUSTERDOWN", "TRYAGAIN", "LOADING").anyMatch(line::startsWith)) {
            throw new IOException(line);
        }
        return reply;
    }

    /** Decodes the reply to a {@link ChangeRequest}, unless it asks for another attempt. */
    public static Outcome outcome(RespReply reply) throws IOException {
        if (fromLeader(reply) instanceof RespReply.Error(String line)) {
            return new Refusal(Code.REJECTED, line).outcome();
        }
        Outcome outcome = RecordCodec.read(Outcome.class, reply);
        if (outcome instanceof Outcome.Refused refused && refused.code().equals(Code.NOT_LEADER.name())) {
            throw new IOException(refused.message());
        }
        return outcome;
    }
}
