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

/** What {@code balsa up} starts: three nodes, one group, a front, each a process. Ended with {@link #close}. */
final class UpCluster implements AutoCloseable {
    private static final int NODES = UpPorts.NODES;
    private static final int START_SECONDS_MAX = 150;
    private static final int ATTEMPTS_MAX = 5;

    private static final Pattern MASTER = Pattern.compile("master - \\d+ \\d+ (\\d+) connected");
    /** What is said of a reply that tells a client to try again. */
    private static final Pattern REFUSED =
            Pattern.compile("but was +\\(error\\) (TRYAGAIN|CLUSTERDOWN|MOVED|LOADING) ");

    private final Process process;
    private final Path log;
    private final UpPorts ports = UpPorts.free();

    /** @param directory where everything lies */
    UpCluster(Path directory) throws IOException {
        log = directory.resolve("up.log");
        configure(directory.resolve("up"));
        process = LocalProcess.balsa(log, List.of(),
                List.of("up", "--port", String.valueOf(ports.frontend()), "--groups",
                "1", "--dir", directory.resolve("up").toString())).start();
        Awaitility.await().atMost(START_SECONDS_MAX, TimeUnit.SECONDS).until(this::isReady);
    }

    /** As {@code balsa up} would do it, but that DEBUG is allowed, and who leads stays, also if he is slow at times. */
    private void configure(Path directory) throws IOException {
        List<String> lines = new ArrayList<>(List.of("dir .", "groups 1", "enable-debug-command yes",
                "spread-leaders-after-millis 0", "election-timeout-millis 3000"));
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
        String said = Files.readString(log);
        if (!process.isAlive()) {
            throw new IOException(said);
        }
        return said.contains("ready 127.0.0.1");
    }

    /** A connection to the front. */
    RespConnection frontend() throws IOException {
        return new RespConnection(ports.frontend());
    }

    /** A connection to the port for plain clients of a node that does not lead, a front itself. */
    RespConnection follower() throws IOException {
        return new RespConnection(ports.plain(1 + leader() % NODES));
    }

    /** A connection to the port for cluster-aware clients of the node that leads. */
    RespConnection node() throws IOException {
        return new RespConnection(ports.cluster(leader()));
    }

    /** One of the ways to the cluster. */
    interface Port {
        RespConnection connect(UpCluster cluster) throws IOException;
    }

    /** What is done with a connection; the result is what was wrong. */
    interface Conversation {
        List<String> hold(RespConnection connection) throws IOException;
    }

    /**
     * Holds a conversation under one leader: if a slow machine has made the nodes elect another one meanwhile, or take
     * the leader for dead, what was said to it may have been refused, or its outcome be unknown, which ends the
     * connection. So it is held again.
     */
    List<String> underOneLeader(Port way, Conversation conversation) throws IOException {
        for (int attempt = 1; ; attempt++) {
            long term = term();
            List<String> wrong;
            boolean disturbed;
            try (RespConnection connection = way.connect(this)) {
                wrong = conversation.hold(connection);
                disturbed = wrong.stream().anyMatch(line -> REFUSED.matcher(line).find());
            } catch (IOException broken) {
                wrong = List.of(broken.toString());
                disturbed = true;
            }
            if (wrong.isEmpty() || attempt == ATTEMPTS_MAX || !disturbed && term() == term) {
                return wrong;
            }
        }
    }

    /** The term in which the group is led, -1 if the leader is just being replaced. */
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
                    // Who no longer leads may end the connection instead of an answer.
                }
            }
            if (System.nanoTime() > end) {
                throw new IOException("nobody leads: " + Files.readString(log));
            }
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().completeOnTimeout(process, START_SECONDS_MAX, TimeUnit.SECONDS).join();
        process.destroyForcibly();
    }
}
