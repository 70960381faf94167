package dev.balsa.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.internal.SessionMessages;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.ReplyChannel;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.recovery.SessionRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Increments a counter in group 0 through a client session. The product's recovery handles every failure. */
final class SimulatedSession implements SessionRecovery.Links, LeaderSource, ReplyChannel {
    private static final Args INCREMENT = Args.of("INCR", "b");

    private final SimulatedNetwork network;
    private final Random random;
    private final SessionRecovery recovery;
    private final List<String> replies = new ArrayList<>();
    private long session;
    private long answered;
    private int recoveries;
    private boolean busy;

    SimulatedSession(SimulatedNetwork network, Random random) {
        this.network = network;
        this.random = random;
        recovery = new SessionRecovery(network, this, this);
    }

    boolean isBusy() {
        return busy;
    }

    List<String> replies() {
        return replies;
    }

    int recoveries() {
        return recoveries;
    }

    void next() {
        busy = true;
        if (session == 0) {
            long id = random.nextLong() >>> 1 | 1;
            network.send(0, RequestBytes.request(SessionMessages.Verb.OPEN.encode(id, 2)), response -> {
                session = response.failure() == null ? id : 0;
                answered = 0;
                busy = false;
            });
            return;
        }
        network.send(0, INCREMENT, session, answered + 1, response -> {
            if (response instanceof Response.Reply) {
                answered++;
                response.sendTo(this);
                return;
            }
            recoveries++;
            SessionRecovery.Recovery lost = recovery.of(0, session, answered, "the link failed");
            session = 0;
            assertThat(lost.tryAccept(true)).isTrue();
            lost.add(this, INCREMENT);
            lost.begin();
        });
    }

    @Override
    public void reply(byte[] bytes, int offset, int length) {
        replies.add(new String(bytes, offset, length, StandardCharsets.US_ASCII).strip());
        busy = false;
    }

    @Override
    public void notExecuted(Request.Refusal refusal, Args args) {
        busy = false;
    }

    @Override
    public void outcomeUnknown(String reason) {
        replies.add(reason);
        busy = false;
    }

    @Override
    public CompletableFuture<byte[]> ask(String address, Args message) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        network.send(GroupEnvelope.group(message), GroupEnvelope.inner(message), response -> {
            boolean _ = response instanceof Response.Reply(byte[] bytes) ? answer.complete(bytes)
                    : answer.completeExceptionally(new IOException(response.failure()));
        });
        return answer;
    }

    @Override
    public void countSessions(int group, int more) {}

    @Override
    public long timeoutMillis() {
        return 60_000;
    }

    @Override
    public String leaderAddress(int group) {
        return "leader";
    }

    @Override
    public void moved(int group, String address) {}

    @Override
    public void suspect(int group, String address) {}
}
