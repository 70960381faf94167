package dev.balsa.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.NodeMain;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A node in this process, which runs until it is stopped. */
public final class LocalNode {
    private static final int END_SECONDS_MAX = 60;

    private final int port;
    private final CompletableFuture<Integer> exit;

    private LocalNode(NodeConfig config) {
        port = config.port();
        exit = CompletableFuture.supplyAsync(() -> run(config), Thread::startVirtualThread);
    }

    /** @param options command-line options, as {@code --name value}; unspecified ports get free ones */
    public static LocalNode start(Path directory, String... options) {
        Prerequisites.forbidInUnitTier("a node");
        List<String> all = new ArrayList<>(List.of("--dir", directory.toString(), "--bind", "127.0.0.1"));
        all.addAll(List.of(options));
        for (String port : List.of("--port", "--raft-port")) {
            if (!all.contains(port)) {
                all.addAll(List.of(port, Integer.toString(Ports.free())));
            }
        }
        return new LocalNode(NodeConfig.load(null, all));
    }

    public static int run(NodeConfig config) {
        try {
            return NodeMain.run(config);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the port, on which the node may not be listening yet. */
    public int port() {
        return port;
    }

    public boolean hasEnded() {
        return exit.isDone();
    }

    /** Connects as soon as the node is the leader. */
    public RespClient connect() {
        return LocalServer.connect(port);
    }

    public void stop() throws Exception {
        try (RespClient client = connect()) {
            stop(client);
        }
    }

    /** @param how the arguments of SHUTDOWN, such as {@code NOSAVE} */
    public void stop(RespClient client, String... how) throws Exception {
        List<byte[]> words = new ArrayList<>(List.of("SHUTDOWN".getBytes(StandardCharsets.US_ASCII)));
        for (String word : how) {
            words.add(word.getBytes(StandardCharsets.US_ASCII));
        }
        client.send(words.toArray(byte[][]::new));
        assertThat(exit.get(END_SECONDS_MAX, TimeUnit.SECONDS)).isZero();
    }
}
