package dev.balsa.proxy;

import dev.balsa.proxy.config.Arguments;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ClientDirectives;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.config.ConfigFile.Directive;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.config.DirectiveTable;
import dev.balsa.proxy.config.Ignored;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.frontend.FrontendSettings.DebugAccess;
import dev.balsa.proxy.tls.TlsDirectives;
import dev.balsa.proxy.transport.IoTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A proxy's configuration. Immutable except for the frontend's settings.
 *
 * @param seeds cluster addresses ({@code host:port}) of the nodes to contact first; at least one
 * @param bind addresses to listen on
 * @param port 0 = any free port, -1 = none
 * @param loopThreads number of event loops ({@code io-threads})
 * @param transport the socket transport of the event loops ({@code io-transport})
 * @param masterauth password of the nodes; empty if none is required
 * @param startTimeoutSeconds timeout for the first contact with the cluster
 * @param own the value of every directive of {@link #OWN}
 * @param file absolute path of the configuration file, which CONFIG REWRITE writes; null if there is none
 * @param frontend the client-facing settings
 */
public record ProxyConfig(
        List<String> seeds,
        List<String> bind,
        int port,
        int loopThreads,
        IoTransport transport,
        String masterauth,
        int startTimeoutSeconds,
        Map<String, String> own,
        @Nullable Path file,
        FrontendSettings frontend) {
    private static final Logger log = LoggerFactory.getLogger(ProxyConfig.class);
    private static final int PORT_MAX = 65_535;
    private static final int START_SECONDS = 60;

    /** The directives that CONFIG handles in the proxy itself: TLS and client connections. */
    static final DirectiveTable OWN = new DirectiveTable(
            Stream.of(ConnectionDirectives.ALL, ClientDirectives.ALL, TlsDirectives.ALL)
                    .flatMap(List::stream)
                    .toList(),
            Map.of());

    /** Omits passwords, because records may be logged. */
    @Override
    public String toString() {
        return "ProxyConfig[seeds=" + seeds + ", bind=" + bind + ", port=" + port + ", file=" + file + "]";
    }

    /** Returns the value of every directive of {@link #OWN}. Other directives are ignored. */
    static Map<String, String> own(List<Directive> directives) {
        Map<String, String> values = new TreeMap<>();
        for (var row : OWN.all()) {
            values.put(row.name(), row.initial());
        }
        for (Directive line : directives) {
            var row = OWN.find(line.name());
            if (row != null) {
                boolean accumulates = row.kind() instanceof Kind.OutputLimits;
                values.merge(row.name(), row.read(line), accumulates ? Kind.OutputLimits::merge : (_, last) -> last);
            }
        }
        return Map.copyOf(values);
    }

    /** A proxy with default settings. */
    public static ProxyConfig of(List<String> seeds, String bind, int port) {
        return new ProxyConfig(
                List.copyOf(seeds),
                List.of(bind),
                port,
                1,
                IoTransport.named("auto"),
                "",
                START_SECONDS,
                Map.of(),
                null,
                new FrontendSettings());
    }

    /**
     * Reads a configuration file and arguments such as {@code --port 6380}, which override it.
     *
     * @throws ConfigException with the location of the error
     */
    public static ProxyConfig read(List<String> arguments) {
        List<Directive> directives = new ArrayList<>();
        boolean file = !arguments.isEmpty() && !arguments.getFirst().startsWith("--");
        if (file) {
            directives.addAll(ConfigFile.read(Path.of(arguments.getFirst())));
        }
        directives.addAll(Arguments.parse(arguments.subList(file ? 1 : 0, arguments.size())));
        return parse(
                directives,
                file ? Path.of(arguments.getFirst()).toAbsolutePath().normalize() : null);
    }

    /** Parses directives in order; the last occurrence of a name wins. */
    public static ProxyConfig parse(List<Directive> directives) {
        return parse(directives, null);
    }

    /**
     * Like {@link #parse(List)}.
     *
     * @param file the file they were read from, for CONFIG REWRITE; null if there is none
     */
    public static ProxyConfig parse(List<Directive> directives, @Nullable Path file) {
        List<String> seeds = List.of();
        List<String> bind = List.of(Bind.EVERYWHERE.split(" ", -1));
        int port = 6379;
        int threads = 1;
        IoTransport transport = IoTransport.named("auto");
        String masterauth = "";
        int startSeconds = START_SECONDS;
        FrontendSettings frontend = new FrontendSettings();
        for (Directive d : directives) {
            switch (d.name()) {
                case "seeds" -> seeds = addresses(d);
                case "bind" -> bind = d.values();
                case "port" -> port = (int) d.number(0, PORT_MAX);
                case "io-threads" -> threads = (int) d.number(1, 128);
                case "io-transport" -> transport = transport(d);
                case "masterauth" -> masterauth = d.value();
                case "start-timeout-seconds" -> startSeconds = (int) d.number(1, 86_400);
                default -> {
                    if (OWN.find(d.name()) == null) {
                        frontend(d, frontend);
                    }
                }
            }
        }
        if (seeds.isEmpty()) {
            throw new ConfigException("seeds is missing: list the nodes to contact, e.g. seeds 10.0.0.1:7379");
        }
        Map<String, String> own = own(directives);
        List<String> given = directives.stream().map(Directive::name).toList();
        ClientLimits.configure(frontend, name -> own.getOrDefault(name, ""), given);
        String ignored = Ignored.sentence(OWN, given, name -> own.getOrDefault(name, ""));
        if (!ignored.isEmpty()) {
            log.warn("{}", ignored);
        }
        boolean onlyTls = port == 0 && !own.getOrDefault("tls-port", "0").equals("0");
        return new ProxyConfig(
                seeds, bind, onlyTls ? -1 : port, threads, transport, masterauth, startSeconds, own, file, frontend);
    }

    /** Creates the runtime settings that CONFIG SET changes in the proxy instead of the nodes. */
    Settings settings() {
        Map<String, String> defaults = own(List.of());
        return new Settings(OWN, name -> own.getOrDefault(name, defaults.getOrDefault(name, "")), own.keySet());
    }

    /** True if links to nodes use TLS, even if only with nodes that support it. */
    boolean tlsLinks() {
        return !own.getOrDefault("tls-cluster", "no").equals("no");
    }

    private static IoTransport transport(Directive d) {
        if (!IoTransport.NAMES.contains(d.value())) {
            throw d.error(
                    "'" + d.name() + "' must be one of " + String.join(", ", IoTransport.NAMES) + ", not " + d.value());
        }
        return IoTransport.named(d.value());
    }

    private static void frontend(Directive d, FrontendSettings frontend) {
        switch (d.name()) {
            case "requirepass" -> frontend.requirepass(d.value());
            case "tcp-backlog" -> frontend.tcpBacklog((int) d.number(0, Integer.MAX_VALUE));
            case "databases" -> frontend.databases((int) d.number(1, FrontendSettings.DATABASES_MAX));
            case "enable-debug-command" -> frontend.debugAccess(debugAccess(d));
            default -> throw d.unknown();
        }
    }

    private static DebugAccess debugAccess(Directive d) {
        return switch (d.value()) {
            case "no" -> DebugAccess.NO;
            case "local" -> DebugAccess.LOCAL;
            case "yes" -> DebugAccess.YES;
            default -> throw d.error("'" + d.name() + "' must be no, yes or local, not " + d.value());
        };
    }

    private static List<String> addresses(Directive d) {
        for (String address : d.values()) {
            if (!address.matches(".+:[1-9][0-9]{0,4}")) {
                throw d.error("'" + address + "' is not an address such as 10.0.0.1:7379");
            }
        }
        return d.values();
    }
}
