package dev.balsa.proxy.connection;

import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client ports of a node or proxy: plaintext, TLS, and the port for cluster-aware clients. CONFIG SET can also open
 * and close the TLS port. Thread-safe (synchronized).
 */
public final class Listeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private final List<String> bind;
    private final Frontend frontend;
    private final EventLoopGroup loops;
    private final Tls tls;
    private final List<RespServer> always = new ArrayList<>();
    private List<RespServer> plain = List.of();
    private List<RespServer> encrypted = List.of();
    private List<RespServer> sentinel = List.of();
    private @Nullable Path socket;
    private int port;
    private int tlsPort;

    /**
     * @param bind addresses; {@code *} means all; an address with a leading minus is skipped if it is unavailable
     * @param tls the certificates; closed together with the ports
     */
    public Listeners(List<String> bind, Frontend frontend, EventLoopGroup loops, Tls tls) {
        this.bind = List.copyOf(bind);
        this.frontend = frontend;
        this.loops = loops;
        this.tls = tls;
    }

    /**
     * Opens a port that stays open until {@link #close}.
     *
     * @param port 0 for any free port, negative for none
     * @param by null for plaintext
     */
    public synchronized void open(int port, Mode mode, Tls.@Nullable Accepting by) throws IOException {
        if (port >= 0) {
            always.addAll(listen(port, mode, by));
        }
    }

    /** Opens a Unix domain socket, which stays open until {@link #close}. */
    public synchronized void open(SocketFile file) throws IOException {
        always.add(RespServer.listen(frontend, file, loops));
        socket = file.file();
    }

    /**
     * Opens {@code port}, if configured, and applies later changes by CONFIG SET.
     *
     * @param alone true if no other member depends on the port
     */
    public synchronized void followPort(Settings settings, boolean alone) throws IOException {
        port = Integer.parseInt(settings.value("port"));
        plain = port == 0 ? List.of() : listen(port, Mode.PLAIN, null);
        settings.onChange("port", value -> change(Integer.parseInt(value), alone));
    }

    private synchronized @Nullable String change(int another, boolean alone) {
        if (another == port) {
            return null;
        }
        if (!alone) {
            return "other members use this port: change it in the configuration files of all nodes and restart them";
        }
        try {
            List<RespServer> opened = another == 0 ? List.of() : listen(another, Mode.PLAIN, null);
            close(plain);
            plain = opened;
            port = another;
            return null;
        } catch (IOException e) {
            LOG.warn("{}", e.getMessage());
            return "Unable to listen on this port. Check server logs.";
        }
    }

    /**
     * Opens {@code tls-port}, if configured, and applies later TLS changes by CONFIG SET.
     *
     * @param links true if links to other processes of the cluster use TLS
     */
    public synchronized void follow(Settings settings, boolean links) throws IOException {
        tlsPort = Integer.parseInt(settings.value("tls-port"));
        encrypted = listenByTls(tlsPort);
        List<String> names = new ArrayList<>(TlsConfig.DIRECTIVES);
        names.add("tls-port");
        settings.onAnyChange(names, values -> change(values, links));
    }

    private synchronized @Nullable String change(UnaryOperator<String> values, boolean links) {
        int port = Integer.parseInt(values.apply("tls-port"));
        if (port == 0 && !links && !Tls.isForHttp(values)) {
            close(encrypted);
            encrypted = List.of();
            tlsPort = 0;
            return null;
        }
        Runnable undo = tls.undo();
        try {
            tls.use(TlsConfig.of(values), links);
        } catch (IOException e) {
            LOG.warn("cannot update the TLS configuration: {}", e.getMessage());
            return "Unable to update TLS configuration. Check server logs.";
        }
        if (port == tlsPort) {
            return null;
        }
        try {
            List<RespServer> opened = listenByTls(port);
            close(encrypted);
            encrypted = opened;
            tlsPort = port;
            return null;
        } catch (IOException e) {
            undo.run();
            LOG.warn("{}", e.getMessage());
            return "Unable to listen on this port. Check server logs.";
        }
    }

    private List<RespServer> listenByTls(int port) throws IOException {
        return port == 0 ? List.of() : listen(port, Mode.PLAIN, tls.accepting(Tls.Port.CLIENTS));
    }

    /** Opens {@code sentinel-port}, if configured. Call it after the ports for non-cluster clients are open. */
    public synchronized void openSentinelPort(Settings settings, boolean byTls) throws IOException {
        int number = Integer.parseInt(settings.value("sentinel-port"));
        if (number != 0) {
            String password = settings.value("sentinel-requirepass");
            Tls.Accepting by = byTls ? tls.accepting(Tls.Port.CLIENTS) : null;
            sentinel = listen(number, at -> RespServer.listenForSentinelClients(frontend, password, at, loops, by));
        }
    }

    private interface Opener {
        RespServer open(InetSocketAddress address) throws IOException;
    }

    private List<RespServer> listen(int port, Mode mode, Tls.@Nullable Accepting by) throws IOException {
        return listen(port, address -> RespServer.listen(frontend, mode, address, loops, by));
    }

    private List<RespServer> listen(int port, Opener opener) throws IOException {
        List<RespServer> opened = new ArrayList<>();
        for (String name : bind) {
            try {
                opened.add(opener.open(Bind.at(name, port)));
            } catch (IOException e) {
                if (!Bind.isOptional(name)) {
                    close(opened);
                    throw e;
                }
                LOG.debug("not listening on {} port {}: {}", name, port, e.getMessage());
            }
        }
        return opened;
    }

    /** The first port that was opened. */
    public synchronized int port() {
        return (always.isEmpty() ? encrypted : always).getFirst().port();
    }

    private static void close(List<RespServer> servers) {
        servers.forEach(RespServer::close);
    }

    /** Closes the ports that CONFIG SET can change and the Sentinel port. The cluster port stays open. */
    public synchronized void closeClientPorts() {
        close(sentinel);
        close(plain);
        close(encrypted);
    }

    @Override
    public synchronized void close() {
        close(always);
        closeClientPorts();
        try {
            if (socket != null) {
                Files.deleteIfExists(socket);
            }
        } catch (IOException e) {
            LOG.debug("cannot delete socket file {}: {}", socket, e.toString());
        }
        tls.close();
    }
}
