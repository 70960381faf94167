package dev.balsa.proxy;

import dev.balsa.proxy.connection.RespServer;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base class for tests of a proxy in front of scripted nodes. */
public abstract class ScriptedNodes {
    protected final EventLoopGroup loops = RespServer.newLoops(1);
    protected final List<ScriptedNode> nodes = new ArrayList<>();

    private final int count;

    protected ScriptedNodes(int count) {
        this.count = count;
    }

    /**
     * The script of a {@link ScriptedNode}.
     *
     * @param node the zero-based index of the node
     */
    protected abstract String answer(int node, String request);

    @BeforeEach
    final void startNodes() throws IOException {
        for (int i = 0; i < count; i++) {
            int self = i;
            nodes.add(new ScriptedNode(request -> answer(self, request)));
        }
    }

    @AfterEach
    final void stopNodes() throws IOException {
        for (ScriptedNode node : nodes) {
            node.close();
        }
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
