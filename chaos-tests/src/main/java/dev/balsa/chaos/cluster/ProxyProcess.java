package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** A proxy in front of the nodes, as a process of its own. Owned by the test's thread. */
public final class ProxyProcess {
    private final InetSocketAddress address;
    private final Path log;
    private final ChildProcess process;

    ProxyProcess(InetSocketAddress address, Path log, ChildProcess process) {
        this.address = address;
        this.log = log;
        this.process = process;
    }

    /** Where clients connect. */
    public InetSocketAddress address() {
        return address;
    }

    public Path log() {
        return log;
    }

    /** Counts from the next start on. */
    public void jvmOptions(List<String> options) {
        process.jvmOptions(options);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Does not wait until it serves. */
    public void start() throws IOException {
        process.start();
    }

    /** Every time that it ended without having been told to. */
    public List<Ended> ended() {
        return process.ended();
    }

    /** kill -9. */
    public void kill() {
        process.kill();
    }
}
