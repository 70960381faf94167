package dev.balsa.node.cli.remote;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.ConfigFile;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a tool finds a cluster, with the credentials that accompany the address. Immutable.
 *
 * @param address {@code host:port}
 * @param user empty if none is given
 * @param password empty if none is given
 * @param directives the configuration file's values, from which TLS files and a password are taken if no option gives
 *     them; empty if the address is not from a file
 */
record Location(String address, boolean tls, String user, String password, Map<String, String> directives) {
    static final String ADDRESS_VARIABLE = "BALSA_ADDR";
    static final String FILE_VARIABLE = "BALSA_CONFIG_FILE";
    static final Path PACKAGED_FILE = Path.of("/etc/balsa/balsa.conf");

    private static final String LOOPBACK = "127.0.0.1";
    private static final int PORT = 6379;
    private static final int PORT_MAX = 65_535;
    /** {@link java.net.URI} rejects host names with an underscore. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?i)(?:redis(?<tls>s)?://(?:(?<user>[^:]*)(?::(?<password>.*))?@)?)?"
                    + "(?<host>[\\w.-]*|\\[[0-9a-f:.]+(?:%\\w+)?]|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*?(?=:[0-9]+$))"
                    + "(?::(?<port>[0-9]{1,5}))?(?:/(?<database>[0-9]*))?");

    /**
     * Uses the first of: the option, BALSA_ADDR, the file that BALSA_CONFIG_FILE names, the packaged file if it is
     * readable, and port 6379 of this machine.
     *
     * @throws UserError if the address or the file is invalid
     */
    static Location of(@Nullable String option, Map<String, String> environment, Path packagedFile) {
        if (option != null) {
            return parse(option, "the address");
        }
        String variable = environment.getOrDefault(ADDRESS_VARIABLE, "");
        if (!variable.isEmpty()) {
            return parse(variable, ADDRESS_VARIABLE);
        }
        String file = environment.getOrDefault(FILE_VARIABLE, "");
        return !file.isEmpty()
                ? read(Path.of(file))
                : Files.isReadable(packagedFile)
                        ? read(packagedFile)
                        : new Location(LOOPBACK + ":" + PORT, false, "", "", Map.of());
    }

    /** An error never quotes the text, which may contain a password. */
    private static Location parse(String text, String source) {
        Matcher parts = ADDRESS.matcher(text);
        int port = !parts.matches() || text.isEmpty()
                ? 0
                : parts.group("port") == null ? PORT : Integer.parseInt(parts.group("port"));
        if (port < 1 || port > PORT_MAX || text.matches("(?s).*%(?![0-9a-fA-F]{2}).*@.*")) {
            throw new UserError(source + " is not valid: use HOST:PORT, redis://[USER[:PASSWORD]@]HOST:PORT, or"
                    + " rediss:// for TLS");
        }
        if (parts.group("database") != null && !parts.group("database").matches("0*")) {
            throw new UserError(source + " selects a database, but the tools work on all databases: remove the number");
        }
        return new Location(
                (parts.group("host").isEmpty() ? LOOPBACK : parts.group("host")) + ":" + port,
                parts.group("tls") != null,
                decoded(parts.group("user")),
                decoded(parts.group("password")),
                Map.of());
    }

    private static String decoded(@Nullable String part) {
        return part == null ? "" : URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Derives the address from the configuration of a node or proxy on this machine. */
    private static Location read(Path file) {
        List<ConfigFile.Directive> lines;
        try {
            lines = ConfigFile.read(file);
        } catch (ConfigFile.ConfigException e) {
            throw new UserError(e.getMessage() + ". Correct that file, or give an address on the command line or in "
                    + ADDRESS_VARIABLE);
        }
        Map<String, String> values = new HashMap<>();
        lines.forEach(line -> values.put(line.name(), String.join(" ", line.values())));
        try {
            // A member's ports may follow from its entry in the list of members.
            NodeConfig node = NodeConfig.of(lines, file);
            List.of("port", "tls-port", "cluster-port").forEach(name -> values.put(name, node.value(name)));
        } catch (ConfigFile.ConfigException _) {
            // The file belongs to a proxy, or the environment of the service completes it.
        }
        // The tools contact the cluster ports too, and use either TLS or plaintext for all connections.
        boolean tlsCluster = values.getOrDefault("tls-cluster", "").equalsIgnoreCase("yes");
        for (String name : tlsCluster
                ? List.of("tls-port", "cluster-port", "port")
                : List.of("port", "cluster-port", "tls-port")) {
            String port = values.getOrDefault(name, name.equals("port") ? Integer.toString(PORT) : "0");
            if (port.matches("[1-9][0-9]{0,4}")) {
                return new Location(
                        host(values.getOrDefault("bind", "")) + ":" + port,
                        name.equals("tls-port") || name.equals("cluster-port") && tlsCluster,
                        "",
                        "",
                        values);
            }
        }
        throw new UserError(file + " opens no TCP port: give an address on the command line or in " + ADDRESS_VARIABLE);
    }

    private static String host(String bind) {
        String first = bind.split(" ", -1)[0].replaceFirst("^-", "");
        return List.of("", "*", "0.0.0.0").contains(first)
                ? LOOPBACK
                : List.of("::", "::*").contains(first) ? "::1" : first;
    }

    /** Returns a directive of the file, or an empty string. */
    String directive(String name) {
        return directives.getOrDefault(name, "");
    }

    /** Omits the passwords, because records end up in logs. */
    @Override
    public String toString() {
        return address;
    }
}
