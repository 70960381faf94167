package dev.balsa.proxy.tls;

import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.task.BackgroundFailures;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS state of a process, loaded from certificate files. A changed file is reloaded and applies to new connections;
 * open connections are unaffected. Invalid files are logged and change nothing.
 *
 * <p>Host names are not verified, because the addresses of cluster members change. The certificate authority (CA)
 * therefore defines the cluster: it must sign only the cluster's nodes, proxies and clients.
 *
 * <p>Thread-safe: the state is replaced atomically. One thread polls the files and runs the expensive handshake steps,
 * which would otherwise stall all clients of an event loop.
 */
public final class Tls implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Tls.class);
    private static final int CLOSE_NOTIFY_MILLIS = 1_000;

    /** The purpose of a listening port, which determines client authentication. */
    public enum Port {
        /** Clients, authenticated according to {@code tls-auth-clients}. */
        CLIENTS,
        /**
         * Cluster-aware clients, and links from other processes, which must present a certificate to count as links.
         */
        CLUSTER,
        /** Raft: a certificate is always required. */
        REPLICAS,
        /** Probes, Prometheus and browsers: no certificate is requested. */
        HTTP
    }

    /** Creates the first handler in the pipeline of an accepted connection. Thread-safe. */
    @FunctionalInterface
    public interface Accepting {
        ChannelHandler handler(Channel channel);
    }

    /** The loaded contexts, with the configuration and file stamps that they were loaded from. */
    private record State(TlsConfig config, boolean links, TlsContexts contexts, List<String> stamps) {}

    private @Nullable ScheduledExecutorService worker;
    private @Nullable ScheduledFuture<?> looking;
    private volatile @Nullable State state;
    private List<String> seen = List.of();
    private List<String> refused = List.of();

    /** Creates an instance that is disabled until {@link #use} is called. */
    public Tls() {}

    /**
     * Creates the instance for a starting process. It is disabled if nothing uses TLS.
     *
     * @param values the values of all TLS directives, and of {@code http-port} and {@code http-tls}
     * @param links whether connections to other processes of the cluster use TLS
     * @throws ConfigFile.ConfigException if the files are invalid
     */
    public static Tls start(UnaryOperator<String> values, boolean links) {
        Tls tls = new Tls();
        if (links || !values.apply("tls-port").equals("0") || isForHttp(values)) {
            try {
                tls.use(TlsConfig.of(values), links);
            } catch (IOException e) {
                throw new ConfigFile.ConfigException("Failed to configure TLS: " + e.getMessage());
            }
        }
        return tls;
    }

    /** Returns whether the port for probes and metrics needs certificates. */
    public static boolean isForHttp(UnaryOperator<String> values) {
        return !values.apply("http-port").equals("0")
                && values.apply("http-tls").equals("yes");
    }

    /**
     * Loads the files and uses them for new connections.
     *
     * @param links whether connections to other processes of the cluster use TLS
     * @throws IOException with Redis' error text where there is one; the state is then unchanged
     */
    public synchronized void use(TlsConfig config, boolean links) throws IOException {
        List<String> stamps = TlsContexts.stamps(config);
        take(new State(config, links, load(config, links), stamps));
        if (worker == null) {
            worker = Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("balsa-tls").factory());
        }
        reloadEvery(config.filesCheckMillis());
    }

    /** Automation delivers a bad file to all nodes at once, so it must not replace a working one. */
    private TlsContexts load(TlsConfig config, boolean links) throws IOException {
        TlsContexts loaded = TlsContexts.load(config, links);
        State current = state;
        if (current != null) {
            loaded.server().requireNoWorseThan(current.contexts.server(), links, Instant.now());
            loaded.client().requireNoWorseThan(current.contexts.client(), links, Instant.now());
        }
        return loaded;
    }

    /** Returns an action that restores the current state without reading any file. */
    public synchronized Runnable undo() {
        State before = state;
        return () -> putBack(before);
    }

    private synchronized void putBack(@Nullable State before) {
        state = before;
        seen = before == null ? List.of() : before.stamps;
        reloadEvery(before == null ? 0 : before.config.filesCheckMillis());
    }

    private synchronized void reloadEvery(int millis) {
        if (looking != null) {
            looking.cancel(false);
            looking = null;
        }
        if (worker != null && millis > 0) {
            looking = worker.scheduleWithFixedDelay(
                    BackgroundFailures.guarded("certificate reload", this::reloadIfChanged),
                    millis,
                    millis,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void take(State newer) {
        state = newer;
        seen = newer.stamps;
        var certificate = newer.contexts.server().leaf();
        Instant until = newer.contexts.validUntil();
        if (until.isBefore(Instant.now())) {
            log.warn(
                    "TLS: the certificate in {} or its CA expired at {}",
                    newer.config.server().certFile(),
                    until);
        } else {
            log.info(
                    "TLS: certificate {}, serial number {}, valid until {}",
                    certificate.getSubjectX500Principal(),
                    certificate.getSerialNumber().toString(16),
                    until);
        }
    }

    /** Reloads changed files once they are stable, because a certificate and its key are replaced one at a time. */
    private synchronized void reloadIfChanged() {
        State now = state;
        if (now == null) {
            return;
        }
        List<String> stamps = TlsContexts.stamps(now.config);
        boolean settled = stamps.equals(seen);
        seen = stamps;
        if (stamps.equals(now.stamps) || !settled) {
            return;
        }
        try {
            take(new State(now.config, now.links, load(now.config, now.links), stamps));
        } catch (IOException | RuntimeException e) {
            // The next poll retries, because a certificate may be issued shortly before it becomes valid.
            if (!stamps.equals(refused)) {
                refused = stamps;
                log.warn("TLS: cannot reload the changed files, keeping the previous certificates: {}", e.getMessage());
            }
        }
    }

    /** Returns whether certificates are loaded. */
    public boolean isOn() {
        return state != null;
    }

    /** The earliest expiry time of the certificates in use and their CAs; null if there is none. */
    public @Nullable Instant validUntil() {
        State now = state;
        return now == null ? null : now.contexts.validUntil();
    }

    /** Returns the handler factory for connections accepted on a port. */
    public Accepting accepting(Port port) {
        return channel -> accept(channel, port);
    }

    private SslHandler accept(Channel channel, Port port) {
        State now = current();
        SslHandler handler =
                handler(channel, Objects.requireNonNull(now.contexts.accepting().get(port)));
        handler.setHandshakeTimeoutMillis(now.config.handshakeTimeoutMillis());
        return handler;
    }

    /** Returns the handler for a connection to another process of the cluster. */
    public SslHandler connect(Channel channel) {
        SslContext context = current().contexts.connecting();
        if (context == null) {
            throw new IllegalStateException("cannot verify peers without tls-ca-cert-file");
        }
        return handler(channel, context);
    }

    private SslHandler handler(Channel channel, SslContext context) {
        SslHandler handler = context.newHandler(channel.alloc(), Objects.requireNonNull(worker));
        // Do not wait for a peer that has stopped reading.
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        return handler;
    }

    private State current() {
        State now = state;
        if (now == null) {
            throw new IllegalStateException("TLS is not configured");
        }
        return now;
    }

    /**
     * Returns a context for tools that use JDK sockets. It presents a certificate if {@code config} names one.
     *
     * @param insecure whether to skip verification of the server's certificate
     * @throws IOException if a file cannot be used
     */
    public static SSLContext forTools(TlsConfig config, boolean insecure) throws IOException {
        return TlsContexts.forTools(config, insecure);
    }

    @Override
    public synchronized void close() {
        if (worker != null) {
            worker.shutdownNow();
        }
    }
}
