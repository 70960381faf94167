package dev.balsa.chaos.simulation;

import dev.balsa.node.command.Commands;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.task.LoopClock;
import dev.balsa.proxy.testkit.FakeRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Timers and a lossy network between proxies, controllers and group leaders. The simulation's thread owns it. */
final class SimulatedNetwork implements LoopClock {
    private static final int TIMEOUT_MILLIS = 60;

    private final Random random;
    private final List<SimulatedGroup> groups;
    private final TreeMap<Long, List<Runnable>> timers = new TreeMap<>();
    private double loss = 0.02;

    SimulatedNetwork(Random random, List<SimulatedGroup> groups) {
        this.random = random;
        this.groups = groups;
    }

    long nowMillis() {
        return groups.getFirst().nowMillis();
    }

    @Override
    public long nanos() {
        return nowMillis() * 1_000_000;
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
        timers.computeIfAbsent(nowMillis() + delayMillis, _ -> new ArrayList<>()).add(task);
    }

    void millisecond() {
        groups.forEach(SimulatedGroup::millisecond);
        while (!timers.isEmpty() && timers.firstKey() <= nowMillis()) {
            timers.pollFirstEntry().getValue().forEach(Runnable::run);
        }
    }

    void heal() {
        loss = 0;
        groups.forEach(SimulatedGroup::heal);
    }

    void send(int group, Args command, Consumer<Response> then) {
        send(group, command, 0, 0, then);
    }

    /** Sends a command to a replica that believes it leads. A delayed command may arrive after its timeout. */
    void send(int group, Args command, long session, long sequence, Consumer<Response> then) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        var _ = response.thenAccept(then);
        schedule(TIMEOUT_MILLIS, () -> response.complete(new Response.Unknown("timeout")));
        transmit(() -> {
            List<SimulatedReplica> leaders = groups.get(group).replicas().stream()
                    .filter(replica -> replica.isUp() && replica.group().leads()).toList();
            if (leaders.isEmpty()) {
                response.complete(new Response.Refused(new Request.Refusal.NotLeader(""), command));
                return;
            }
            SlotGroup leader = leaders.get(random.nextInt(leaders.size())).group();
            leader.submit(new FakeRequest(leader.loop(), Objects.requireNonNull(Commands.TABLE.find(command)).spec()) {
                @Override
                public long sessionId() {
                    return session;
                }

                @Override
                public long number() {
                    return sequence;
                }

                @Override
                public void reply(byte[] bytes, int offset, int length) {
                    respond(new Response.Reply(Arrays.copyOfRange(bytes, offset, offset + length)));
                }

                @Override
                public void notExecuted(Refusal refusal, Args args) {
                    respond(new Response.Refused(refusal, command));
                }

                @Override
                protected void ended(String outcome) {
                    respond(new Response.Unknown(outcome));
                }

                private void respond(Response outcome) {
                    transmit(() -> response.complete(outcome));
                }
            }, command);
        });
    }

    private void transmit(Runnable delivery) {
        if (random.nextDouble() >= loss) {
            schedule(random.nextDouble() < loss ? random.nextInt(2 * TIMEOUT_MILLIS) : random.nextInt(3), delivery);
        }
    }
}
