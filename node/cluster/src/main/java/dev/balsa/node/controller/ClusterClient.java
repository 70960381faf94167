package dev.balsa.node.controller;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Response;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The controllers' access to all groups, wherever they are led. Methods that declare {@code InterruptedException} wait
 * through the scheduler.
 *
 * @param extraWaitMillis returns the time by which slow nodes prolong an election
 */
public record ClusterClient(
        LeaderTable leaders,
        Transport transport,
        Scheduler scheduler,
        MigrationPolicy policy,
        LongSupplier extraWaitMillis) {
    public static final long TIMEOUT_MILLIS = 20_000;

    @FunctionalInterface
    public interface Transport {
        /** Sends a command to the leader of a group. The callback may run on any thread. */
        void send(int group, Args command, Consumer<Response> then);
    }

    /** Sends a command. The future fails after an error reply, a refusal, or an unknown outcome. */
    public CompletableFuture<RespReply> send(int group, List<byte[]> words) {
        return send(group, words, false);
    }

    /** Like {@link #send}, but an error reply completes the future normally. */
    public CompletableFuture<RespReply> exchange(int group, List<byte[]> words) {
        return send(group, words, true);
    }

    private CompletableFuture<RespReply> send(int group, List<byte[]> words, boolean acceptsError) {
        CompletableFuture<RespReply> answer = new CompletableFuture<>();
        transport.send(group, RequestBytes.request(words), response -> {
            boolean _ = response instanceof Response.Reply(byte[] reply) && (acceptsError || reply[0] != '-')
                    ? answer.complete(RespReply.parse(reply))
                    : answer.completeExceptionally(new IOException(response.failure()));
        });
        return answer;
    }

    public RespReply call(int group, List<byte[]> words) throws IOException, InterruptedException {
        return await(send(group, words));
    }

    public <T> T await(CompletableFuture<T> answer) throws IOException, InterruptedException {
        return scheduler.await(answer, TIMEOUT_MILLIS + extraWaitMillis.getAsLong());
    }

    /** Returns the integer of a reply, or -1. */
    public static long number(RespReply reply) {
        return reply instanceof RespReply.Int(long value) ? value : -1;
    }

    /** Reads the slots of each group, one group after the other. */
    public Map<ClusterMap.Group, SlotReport> slotReports(ClusterMap map) throws IOException, InterruptedException {
        Map<ClusterMap.Group, SlotReport> all = new LinkedHashMap<>();
        for (ClusterMap.Group group : map.groups()) {
            all.put(group, SlotReport.of(group, call(group.id(), SlotMessages.show())));
        }
        return all;
    }

    /** Requests the migration of those of the slots that the source owns. */
    public void requestMigration(ClusterMap.Group source, int target, BitSet slots)
            throws IOException, InterruptedException {
        call(source.id(), SlotMessages.request(source.slotSet(), target, slots));
    }
}
