package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that waits for the rest of a long reply is notified of its outcome. */
@Timeout(30)
class LongRepliesTest {
    private final EventLoop loop = new DefaultEventLoop();
    private final LongReplies replies = new LongReplies(loop);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    @Test
    void a_client_is_notified_when_the_rest_cannot_be_read() throws Exception {
        Reader reader = new Reader();
        SlicedReply broken = new SlicedReply(
                (reply, bytes) -> {
                    throw new IllegalStateException("planted");
                },
                () -> closed.complete(null));
        loop.execute(() -> replies.begin(reader, new RespWriter(16), broken, _ -> {}));
        assertThat(reader.end.get(20, TimeUnit.SECONDS)).isEqualTo("unknown: the reply failed");
        assertThat(closed).isDone();
        assertThat(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(20, TimeUnit.SECONDS))
                .isTrue();
    }

    /** Accepts every part immediately. */
    private final class Reader extends FakeRequest {
        private final CompletableFuture<String> end = new CompletableFuture<>();

        Reader() {
            super(loop, Commands.TABLE.specs().find("get"));
        }

        @Override
        public void replyPart(byte[] bytes, int offset, int length, Rest rest) {
            rest.next();
        }

        @Override
        protected void ended(String outcome) {
            end.complete(outcome);
        }

        @Override
        public void outcomeUnknown(String reason) {
            end.complete("unknown: " + reason);
        }
    }
}
