package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** A separate proxy process in front of the nodes. Owned by the test's thread. */
public final class ProxyProcess {
    private final InetSocketAddress address;
    private final Path log;
    private final ChildProcess process;

    ProxyProcess(InetSocketAddress address, Path log, ChildProcess process) {
        this.address = address;
        this.log = log;
        this.process = process;
    }

    /** Returns the address for clients. */
    public InetSocketAddress address() {
        return address;
    }

    public Path log() {
        return log;
    }

    /** Adds JVM options, effective from the next start. */
    public void jvmOptions(List<String> options) {
        process.jvmOptions(options);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Starts the proxy without waiting until it is ready. */
    public void start() throws IOException {
        process.start();
    }

    /** Returns all unexpected exits. */
    public List<Ended> ended() {
        return process.ended();
    }

    /** Sends SIGKILL. */
    public void kill() {
        process.kill();
    }
}
