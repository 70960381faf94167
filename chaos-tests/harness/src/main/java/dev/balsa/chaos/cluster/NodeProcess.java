package dev.balsa.chaos.cluster;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.node.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node, which is either a local process or a remote one that a script controls. Owned by the test's thread. */
public final class NodeProcess {
    private static final int ASK_TIMEOUT_MILLIS = 60_000;

    private final int number;
    private final Path home;
    private final Path log;
    private final Ports ports;
    private final Machine machine;

    /** The host and ports of a node. */
    public record Ports(String host, int plain, int cluster, int raft) {
        /** Returns the Raft address as {@code host:port}. */
        public String raftAddress() {
            return host + ":" + raft;
        }

        public String clusterAddress() {
            return host + ":" + cluster;
        }

        /** Connects to the port for non-cluster clients. The timeout applies to the connect and to each read. */
        public RespSocket connect(int timeoutMillis) throws IOException {
            return RespSocket.connect(host, plain, timeoutMillis);
        }

        /** Like {@link #connect}, but to the port for cluster-aware clients. */
        public RespSocket connectCluster(int timeoutMillis) throws IOException {
            return RespSocket.connect(host, cluster, timeoutMillis);
        }

        /** Sends one command to the port for non-cluster clients, on a new connection. */
        public String ask(String... command) throws IOException {
            try (RespSocket socket = connect(ASK_TIMEOUT_MILLIS)) {
                return socket.call(command);
            }
        }
    }

    /**
     * @param home the node's data directory
     * @param log the file that receives its output
     */
    NodeProcess(int number, Path home, Path log, Ports ports, Machine machine) {
        this.number = number;
        this.home = home;
        this.log = log;
        this.ports = ports;
        this.machine = machine;
    }

    /** Returns the directory that holds a group's log, votes and snapshots on this node. */
    public Path group(int group) {
        return home.resolve("g" + group);
    }

    /** Returns the node's number, starting at 1. */
    public int number() {
        return number;
    }

    public Ports ports() {
        return ports;
    }

    /** Returns whether the address is that of this node's cluster port. */
    public boolean isAt(String clusterAddress) {
        return ports.clusterAddress().equals(clusterAddress);
    }

    /** Returns the file that holds the node's output. */
    public Path log() {
        return log;
    }

    public boolean isAlive() {
        return machine.isAlive();
    }

    /** Returns whether the node is a local process whose files are accessible. */
    public boolean isHere() {
        return machine instanceof ChildProcess;
    }

    /** Returns the process id, which is valid only while the node runs. */
    public long pid() {
        return child().pid();
    }

    /** Returns the node's data directory. */
    public Path home() {
        return home;
    }

    /** Adds directives, effective from the next start. */
    public void configure(String... directives) throws IOException {
        Files.write(home.resolve("node.conf"), List.of(directives), StandardOpenOption.APPEND);
    }

    /** Adds JVM options, effective from the next start. */
    public void jvmOptions(List<String> options) {
        child().jvmOptions(options);
    }

    /** Sets the launcher of another release, effective from the next start; null selects this build. */
    public void launcher(@Nullable Path other) {
        child().launcher(other);
    }

    /** Adds environment variables, effective from the next start. */
    public void environment(Map<String, String> variables) {
        child().environment(variables);
    }

    /** Starts the node without waiting until it is ready. */
    public void start() throws IOException {
        machine.start();
    }

    /** Sends SIGKILL, so nothing is flushed. */
    public void kill() {
        machine.kill();
    }

    /** Sends SIGTERM and waits for the exit. */
    public void stop() {
        machine.stop();
    }

    /** Deletes all data of a stopped node. */
    public void wipe() throws IOException {
        try (Stream<Path> files = Files.list(home)) {
            for (Path file : files.filter(one -> !one.endsWith("node.conf")).toList()) {
                Directories.remove(file);
            }
        }
    }

    /** Pauses the node as if the machine were suspended. */
    public void pause() throws IOException, InterruptedException {
        machine.pause();
    }

    public void resume() throws IOException, InterruptedException {
        machine.resume();
    }

    /** Returns the end of the node's log, for the message of a failed test. */
    public String tail() {
        return machine instanceof ChildProcess child ? child.tail() : "(its log is elsewhere)";
    }

    /** Returns all unexpected exits. The list is always empty for a remote node. */
    public List<Ended> ended() {
        return machine instanceof ChildProcess child ? child.ended() : List.of();
    }

    /** Marks the earlier exits, and that of the current process, as expected. */
    public void mayHaveEnded() {
        child().mayHaveEnded();
    }

    /** Marks an exit of the current process as expected if it has this status. */
    public void mayExitWith(int status) {
        child().mayExitWith(status);
    }

    private ChildProcess child() {
        if (machine instanceof ChildProcess child) {
            return child;
        }
        throw new IllegalStateException("node " + number + " is not a local process");
    }
}
