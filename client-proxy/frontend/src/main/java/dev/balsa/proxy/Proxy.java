package dev.balsa.proxy;

import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.upstream.Generation;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A frontend for non-cluster clients that holds no data: each command goes to its slot's leader. After a recovery from
 * a lost quorum it restarts within its process, as the survivors do, and so forgets every index, epoch and version of
 * the previous {@link Generation}. Thread-safe.
 */
public final class Proxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Proxy.class);
    private static final int RETRY_MILLIS = 1_000;

    private final ProxyConfig config;
    private final EventLoopGroup loops;
    private final Runnable shutdown;
    private volatile ProxyRun.Start start;
    private volatile ProxyRun run;
    /** The thread that is starting the next run. The current run is closed meanwhile. */
    private @Nullable Thread restarting;

    private volatile boolean closed;

    private Proxy(ProxyConfig config, EventLoopGroup loops, Runnable shutdown) throws IOException {
        this.config = config;
        this.loops = loops;
        this.shutdown = shutdown;
        start = new ProxyRun.Start(
                config.seeds(), config.port(), config.settings(), new Generation(Generation.UNKNOWN));
        run = startLatest(config.seeds(), config.port());
    }

    /**
     * Discovers the cluster and starts listening. Blocks until both are done; must not be called on an event loop.
     *
     * @param loops event loops for client connections and node links; closed by the caller
     * @param shutdown called on an event loop when a client sends SHUTDOWN
     * @throws IOException if no node replies in time, or an address cannot be bound
     * @throws ConfigFile.ConfigException if a certificate cannot be used
     */
    public static Proxy start(ProxyConfig config, EventLoopGroup loops, Runnable shutdown) throws IOException {
        Proxy proxy = new Proxy(config, loops, shutdown);
        proxy.watch();
        return proxy;
    }

    /** Starts a run in the latest generation that a node has reported. */
    private ProxyRun startLatest(List<String> nodes, int port) throws IOException {
        while (true) {
            Generation generation = start.generation();
            List<String> seeds = start.seeds();
            if (generation.later().isDone()) {
                Generation.Later later = generation.later().join();
                generation = new Generation(later.number());
                seeds = Stream.of(List.of(later.address()), config.seeds(), nodes)
                        .flatMap(List::stream)
                        .distinct()
                        .toList();
            }
            start = new ProxyRun.Start(seeds, port, start.settings().withoutListeners(), generation);
            try {
                return ProxyRun.start(config, start, loops, shutdown);
            } catch (IOException e) {
                if (!generation.later().isDone()) {
                    throw e;
                }
            }
        }
    }

    private void watch() {
        var _ = start.generation()
                .later()
                .thenRun(() ->
                        Thread.ofPlatform().daemon().name("balsa-proxy-restart").start(this::restart));
    }

    private void restart() {
        int port;
        synchronized (this) {
            if (closed) {
                return;
            }
            log.warn("the cluster was recovered from a lost quorum: closing all connections and restarting");
            port = config.port() == 0 ? run.port() : config.port();
            restarting = Thread.currentThread();
            run.close();
        }
        while (!closed) {
            try {
                adopt(startLatest(run.nodes(), port));
                return;
            } catch (IOException | RuntimeException e) {
                BackgroundFailures.record("proxy restart", e);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        }
    }

    private synchronized void adopt(ProxyRun next) {
        if (closed) {
            next.close();
        } else {
            run = next;
            restarting = null;
            watch();
        }
    }

    /** The listening port of the first bind address. */
    public int port() {
        return run.port();
    }

    public Frontend frontend() {
        return run.frontend();
    }

    /** Stops listening and closes all connections. */
    @Override
    public synchronized void close() {
        closed = true;
        if (restarting == null) {
            run.close();
        } else {
            restarting.interrupt();
        }
    }
}
