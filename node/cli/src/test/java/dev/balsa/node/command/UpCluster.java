package dev.balsa.node.command;

import dev.balsa.node.cli.LocalProcess;
import dev.balsa.testkit.UpPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** The processes that {@code balsa up} starts: three nodes with one group, and a proxy. Stopped by {@link #close}. */
final class UpCluster implements AutoCloseable {
    private static final int NODES = UpPorts.NODES;
    private static final int START_SECONDS_MAX = 150;
    private static final int ATTEMPTS_MAX = 5;

    private static final Pattern MASTER = Pattern.compile("master - \\d+ \\d+ (\\d+) connected");
    /** Matches the mismatch message for a reply that asks the client to retry. */
    private static final Pattern REFUSED =
            Pattern.compile("but was +\\(error\\) (TRYAGAIN|CLUSTERDOWN|MOVED|LOADING) ");

    private final Process process;
    private final Path log;
    private final UpPorts ports = UpPorts.free();

    /** @param directory the directory for all files */
    UpCluster(Path directory) throws IOException {
        log = directory.resolve("up.log");
        configure(directory.resolve("up"));
        process = LocalProcess.balsa(
                        log,
                        List.of(),
                        List.of(
                                "up",
                                "--port",
                                String.valueOf(ports.frontend()),
                                "--groups",
                                "1",
                                "--dir",
                                directory.resolve("up").toString()))
                .start();
        Awaitility.await().atMost(START_SECONDS_MAX, TimeUnit.SECONDS).until(this::isReady);
    }

    /** Writes the configuration as {@code balsa up} would, but allows DEBUG and keeps the leader even if it is slow. */
    private void configure(Path directory) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "dir .",
                "groups 1",
                "enable-debug-command yes",
                "spread-leaders-after-millis 0",
                "election-timeout-millis 3000"));
        for (int i = 1; i <= NODES; i++) {
            lines.add("cluster-node " + id(i) + " 127.0.0.1 " + ports.plain(i) + " " + ports.cluster(i) + " "
                    + ports.raft(i));
        }
        for (int i = 1; i <= NODES; i++) {
            Path node = Files.createDirectories(directory.resolve("node" + i));
            List<String> all = new ArrayList<>(lines);
            all.add("node-id " + id(i));
            Files.write(node.resolve("node.conf"), all);
        }
    }

    private static String id(int node) {
        return String.valueOf(node).repeat(40);
    }

    private boolean isReady() throws IOException {
        String output = Files.readString(log);
        if (!process.isAlive()) {
            throw new IOException(output);
        }
        return output.contains("ready 127.0.0.1");
    }

    /** Connects to the proxy. */
    RespConnection frontend() throws IOException {
        return new RespConnection(ports.frontend());
    }

    /** Connects to the non-cluster port of a follower, which is itself a frontend. */
    RespConnection follower() throws IOException {
        return new RespConnection(ports.plain(1 + leader() % NODES));
    }

    /** Connects to the cluster port of the leader. */
    RespConnection node() throws IOException {
        return new RespConnection(ports.cluster(leader()));
    }

    /** A way to connect to the cluster. */
    interface Port {
        RespConnection connect(UpCluster cluster) throws IOException;
    }

    /** A scenario on one connection, which returns the mismatches. */
    interface Conversation {
        List<String> hold(RespConnection connection) throws IOException;
    }

    /**
     * Runs a conversation under a single leader, and repeats it if it was disturbed. On a slow machine the nodes may
     * elect another leader or consider the leader dead. Requests may then be rejected, or have an unknown outcome,
     * which closes the connection.
     */
    List<String> underOneLeader(Port way, Conversation conversation) throws IOException {
        for (int attempt = 1; ; attempt++) {
            long term = term();
            List<String> wrong;
            boolean disturbed;
            try (RespConnection connection = way.connect(this)) {
                wrong = conversation.hold(connection);
                disturbed =
                        wrong.stream().anyMatch(line -> REFUSED.matcher(line).find());
            } catch (IOException broken) {
                wrong = List.of(broken.toString());
                disturbed = true;
            }
            if (wrong.isEmpty() || attempt == ATTEMPTS_MAX || !disturbed && term() == term) {
                return wrong;
            }
        }
    }

    /** Returns the leader's term, or -1 during a leader change. */
    private long term() throws IOException {
        int leader = leader();
        try (RespConnection node = new RespConnection(ports.cluster(leader))) {
            Matcher line = MASTER.matcher(node.call("CLUSTER", "NODES").shown());
            return line.find() ? Long.parseLong(line.group(1)) : -1;
        } catch (IOException broken) {
            return -1;
        }
    }

    private int leader() throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
        while (true) {
            for (int i = 1; i <= NODES; i++) {
                try (RespConnection node = new RespConnection(ports.cluster(i))) {
                    if (!(node.call("GET", "probe") instanceof Reply.Failure)) {
                        return i;
                    }
                } catch (IOException broken) {
                    // A deposed leader may close the connection instead of replying.
                }
            }
            if (System.nanoTime() > end) {
                throw new IOException("no leader: " + Files.readString(log));
            }
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, START_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        process.destroyForcibly();
    }
}
