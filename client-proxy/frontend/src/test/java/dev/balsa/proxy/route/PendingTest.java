package dev.balsa.proxy.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.TestCommands;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PendingTest {
    @Test
    void a_blocked_client_can_leave_after_the_loop_of_its_group_has_terminated() throws InterruptedException {
        EventLoop loop = new DefaultEventLoop();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        CommandIndex commands = new CommandIndex(TestCommands.specs());
        Pending blocked = new Pending(
                ReplySink.DISCARD,
                Sender.internal(loop, 0, 2, 0),
                Objects.requireNonNull(commands.find(Args.of("BLPOP", "a", "0"))));
        blocked.servedBy(new Backend() {
            @Override
            public void submit(Request request, Args args) {}

            @Override
            public boolean unblock(Request request) {
                loop.execute(() -> {});
                return true;
            }
        });

        assertThat(blocked.unblock(Request.Unblock.GONE)).isFalse();
    }
}
