package dev.balsa.node.config;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.Arguments;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.transport.IoTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node was started with: every directive's value, checked, with the defaults filled in. Immutable. Parsed from a
 * file in redis.conf's syntax and from {@code --directive value} arguments, which come later and so win.
 */
public final class NodeConfig {
    private static final int RAFT_PORT_DISTANCE = 10_000;
    private static final int SOCKET_PORTS = 10_000;

    private final Map<String, String> values;
    private final GivenLines lines;
    private final List<ClusterMap.Node> members;
    private final @Nullable Path file;

    private NodeConfig(Map<String, String> values, GivenLines lines, List<ClusterMap.Node> members,
            @Nullable Path file) {
        this.values = Map.copyOf(values);
        this.lines = lines;
        this.members = List.copyOf(members);
        this.file = file;
    }

    /**
     * Reads a file and arguments.
     *
     * @param file null: arguments only
     * @param arguments as redis-server takes them: {@code --port 7000 --maxmemory 1gb}
     * @throws ConfigFile.ConfigException with the place of the first thing that is wrong and what is allowed there
     */
    public static NodeConfig load(@Nullable Path file, List<String> arguments) {
        List<ConfigFile.Directive> lines = new ArrayList<>();
        if (file != null) {
            lines.addAll(ConfigFile.read(file));
        }
        lines.addAll(Arguments.parse(arguments));
        return of(lines, file == null ? null : file.toAbsolutePath().normalize());
    }

    /** As {@link #load}, from lines that were read already. */
    public static NodeConfig of(List<ConfigFile.Directive> lines, @Nullable Path file) {
        GivenLines given = new GivenLines(lines);
        return new NodeConfig(given.values, given, given.members, file).complete(given.values);
    }

    /** Checks what several directives say together, and fills in what follows from them. */
    private NodeConfig complete(Map<String, String> all) {
        String where = file == null ? "command line: " : file + ": ";
        boolean listens = !bind().isEmpty() && (port() != 0 || tlsPort() != 0 || clusterPort() != 0);
        if (!listens && value("unixsocket").isEmpty()) {
            throw new ConfigFile.ConfigException(where
                    + "port, tls-port and cluster-port are all 0, or bind is empty, so no client could connect");
        }
        if (!given().contains("protected-mode") && given().contains("bind")) {
            all.put("protected-mode", ConnectionDirectives.protectedMode(bind()));
        }
        if (membersByName()) {
            return completeByNames(where, all);
        }
        if (members.isEmpty()) {
            if (raftPort() == 0) {
                int base = clientPort() != 0 ? clientPort() : clusterPort() != 0 ? clusterPort() : portOfSocket();
                all.put("raft-port", Integer.toString(base + RAFT_PORT_DISTANCE > 65_535 ? base - RAFT_PORT_DISTANCE
                        : base + RAFT_PORT_DISTANCE));
            }
            return new NodeConfig(all, lines, members, file);
        }
        if (nodeId().isEmpty()) {
            throw new ConfigFile.ConfigException(where
                    + "cluster-node lines need node-id: which of them is this node?");
        }
        ClusterMap.Node self = members.stream().filter(node -> node.id().equals(nodeId())).findFirst().orElse(null);
        if (self == null) {
            throw new ConfigFile.ConfigException(where + "node-id " + nodeId() + " is in no cluster-node line");
        }
        if (members.stream().map(ClusterMap.Node::id).distinct().count() != members.size()) {
            throw new ConfigFile.ConfigException(where + "two cluster-node lines have the same id");
        }
        return completeAs(self, members, all);
    }

    /** Servers that have a socket and no port can stand side by side: each name gives another one. */
    private int portOfSocket() {
        return SOCKET_PORTS + Math.floorMod(unixSocket().toString().hashCode(), SOCKET_PORTS);
    }

    /** As with {@code cluster-node} lines, which follow from the names here. */
    private NodeConfig completeByNames(String where, Map<String, String> all) {
        try {
            if (!members.isEmpty() || !nodeId().isEmpty()) {
                throw new ConfigFile.ConfigException("cluster-members says who is there, and ids follow from the names:"
                        + " leave out cluster-node and node-id, or cluster-members");
            }
            int client = clientPort() != 0 ? clientPort() : clusterPort();
            List<ClusterMap.Node> named = NamedMembers.of(value("cluster-members"),
                    new NamedMembers.Ports(client, given().contains("cluster-port") ? clusterPort() : 0, raftPort()));
            ClusterMap.Node self = NamedMembers.self(named, value("node-name"));
            all.put("node-id", self.id());
            if (raftBind().isEmpty() && !Bind.isLoopback(self.host())) {
                all.put("raft-bind", Bind.oneOf(given().contains("bind") ? bind() : List.of(), self.host()));
            }
            if (port() != 0) {
                all.put("port", Integer.toString(self.port()));
            } else if (tlsPort() != 0) {
                all.put("tls-port", Integer.toString(self.port()));
            }
            return completeAs(self, named, all);
        } catch (ConfigFile.ConfigException e) {
            throw new ConfigFile.ConfigException(where + e.getMessage());
        }
    }

    /**
     * The same, for a node that its cluster knows and the configuration does not name.
     *
     * @param id of this node, which is one of {@code all}
     */
    public NodeConfig asMember(String id, List<ClusterMap.Node> all) {
        ClusterMap.Node self = all.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
        Map<String, String> changed = new HashMap<>(values);
        changed.put("node-id", id);
        return completeAs(self, all, changed);
    }

    /** The same, for a node that is to become a member of the cluster at some address. */
    public NodeConfig joining(String address) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put("join", address);
        return new NodeConfig(changed, lines, members, file);
    }

    private NodeConfig completeAs(ClusterMap.Node self, List<ClusterMap.Node> all, Map<String, String> values) {
        if (!given().contains("bind") && Bind.isLoopback(self.host())) {
            // A cluster on this machine alone, such as that of `balsa up`.
            values.put("bind", Bind.LOOPBACK);
        }
        // The ports of a member stand in its own line; the same file can then be given to every node with node-id alone
        // changed.
        for (Map.Entry<String, Integer> port :
                Map.of("port", self.port(), "cluster-port", self.clusterPort(), "raft-port", self.raftPort())
                        .entrySet()) {
            if (!given().contains(port.getKey())) {
                values.put(port.getKey(), Integer.toString(port.getValue()));
            }
        }
        return new NodeConfig(values, lines, all, file);
    }

    /** The value of any directive, as CONFIG GET shows it. */
    public String value(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no directive " + name);
        }
        return value;
    }

    /** The values in force from now on: these, and what CONFIG SET makes of them. */
    public Settings settings() {
        Settings settings = new Settings(Directives.TABLE, this::value, given());
        settings.found("dir", dir().toString());
        return settings;
    }

    /** Returns the failure domain of this node, or an empty string. */
    public String zone() {
        return value("zone").isEmpty() ? value("availability-zone") : value("zone");
    }

    private long number(String name) {
        return Long.parseLong(value(name));
    }

    private int integer(String name) {
        return Kind.toInt(value(name));
    }

    /** What was accepted without effect, in one sentence for the log; nothing if there is none. */
    public List<String> warnings() {
        return lines.warnings;
    }

    /** Names of the directives that were given, in their order; all others have their defaults. */
    public List<String> given() {
        return lines.names;
    }

    /** The file that was read, absolute; null if there was none. CONFIG REWRITE writes it. */
    public @Nullable Path file() {
        return file;
    }

    // -- listening ----------------------------------------------------------------------------------------------

    /** For plain clients; 0 = none. */
    public int port() {
        return integer("port");
    }

    /** For plain clients by TLS; 0 = none. */
    public int tlsPort() {
        return integer("tls-port");
    }

    /** Where plain clients connect: {@link #port}, or {@link #tlsPort} if that is the only one; 0 = nowhere. */
    public int clientPort() {
        return port() != 0 ? port() : tlsPort();
    }

    /** Whether the cluster port, and links to those of other nodes, are TLS and nothing else. */
    public boolean tlsCluster() {
        return value("tls-cluster").equals("yes");
    }

    /** Whether other processes of the cluster are spoken to by TLS, on some port, if only where they can. */
    public boolean tlsLinks() {
        return !value("tls-cluster").equals("no") || !value("tls-replication").equals("no");
    }

    /** For cluster-aware clients, proxies and other nodes; 0 = none. */
    public int clusterPort() {
        return integer("cluster-port");
    }

    /**
     * Addresses that clients may connect to; {@code *} is every one; a leading minus: leave it out if it is not there.
     */
    public List<String> bind() {
        return value("bind").isBlank() ? List.of() : List.of(value("bind").split(" +", -1));
    }

    /** A socket in the file system for clients of this machine; {@link #dir()} itself: none. */
    public Path unixSocket() {
        return dir().resolve(value("unixsocket"));
    }

    /** Event loops that own sockets and groups. */
    public int ioThreads() {
        return integer("io-threads");
    }

    /** @throws ConfigFile.ConfigException if this machine does not have the one that is wanted */
    public IoTransport ioTransport() {
        return IoTransport.named(value("io-transport"));
    }

    // -- cluster ------------------------------------------------------------------------------------------------

    /** 40 hex digits; empty: the node keeps an id of its own in {@link #dir()}. */
    public String nodeId() {
        return value("node-id");
    }

    /** Every member, this node included; empty: this node alone. */
    public List<ClusterMap.Node> members() {
        return members;
    }

    /** Whether members are known by the names of their hosts, which may have another address after each restart. */
    public boolean membersByName() {
        return !value("cluster-members").isEmpty();
    }

    public int groups() {
        return integer("groups");
    }

    public int raftPort() {
        return integer("raft-port");
    }

    /** The address that replication listens on; empty: the host of this node's cluster-node line, or 127.0.0.1. */
    public String raftBind() {
        return value("raft-bind");
    }

    public int electionTimeoutMillis() {
        return integer("election-timeout-millis");
    }

    public int electionSpreadMillis() {
        return integer("election-spread-millis");
    }

    // -- clients ------------------------------------------------------------------------------------------------

    /** Empty = none. */
    public String requirepass() {
        return value("requirepass");
    }

    /** The {@code user} lines: name and rules each. */
    public List<ConfigFile.Directive> users() {
        return lines.users;
    }

    /** Users in a file of their own; empty = none. Redis looks for it in {@link #dir()}. */
    public String aclFile() {
        Path file = dir().resolve(value("aclfile"));
        return value("aclfile").isEmpty() || !Files.exists(file) && Files.exists(Path.of(value("aclfile")))
                ? value("aclfile") : file.toString();
    }

    /** What nodes and proxies of the cluster know, and nobody else; empty = the cluster trusts its network. */
    public String clusterSecret() {
        return value("cluster-secret").isEmpty() ? requirepass() : value("cluster-secret");
    }

    public int maxClients() {
        return integer("maxclients");
    }

    /** Idle clients are closed after this; 0 = never. */
    public int timeoutSeconds() {
        return integer("timeout");
    }

    // -- data ---------------------------------------------------------------------------------------------------

    public int databases() {
        return integer("databases");
    }

    /** 0 = no limit but the arena's. */
    public long maxMemoryBytes() {
        return number("maxmemory");
    }

    /** Address space reserved for the keys and values of one group. */
    public long arenaMaxBytes() {
        return number("arena-max-bytes");
    }

    // -- files --------------------------------------------------------------------------------------------------

    /** Where everything of this node is kept, absolute. */
    public Path dir() {
        return Path.of(value("dir")).toAbsolutePath().normalize();
    }

    /** The dump that SAVE writes, and that is imported when the node starts for the first time; in {@link #dir()}. */
    public String dbFileName() {
        return value("dbfilename");
    }

    /** Where SAVE writes its dump; {@link #dir()} itself: nowhere. */
    public Path dumpFile() {
        return dir().resolve(dbFileName());
    }

    /** {@code always}, {@code everysec} or {@code no}. */
    public String appendFsync() {
        return value("appendfsync");
    }

    /** Whether strings in snapshots are compressed. */
    public boolean rdbCompression() {
        return value("rdbcompression").equals("yes");
    }

    /** {@code segments} or {@code rocksdb}. */
    public String raftLog() {
        return value("raft-log");
    }

    /** How fast a snapshot is written at most. */
    public long snapshotBytesPerSecondMax() {
        return number("snapshot-bytes-per-second-max");
    }

    /** Writes are refused while the disk has less than this left. */
    public long diskReserveBytes() {
        return number("disk-reserve-bytes");
    }

    // -- replication --------------------------------------------------------------------------------------------

    public int batchMaxBytes() {
        return integer("batch-max-bytes");
    }

    public int batchMaxCommands() {
        return integer("batch-max-commands");
    }

    /** A larger write is refused. */
    public int commandMaxBytes() {
        return integer("command-max-bytes");
    }

    /** Commands that wait for their log entry, a group; more are refused as busy. */
    public long waitingMaxBytes() {
        return number("waiting-max-bytes");
    }

    /** Clients that wait in blocking commands, a group; more are refused. */
    public int blockedClientsMax() {
        return integer("blocked-clients-max");
    }

    /** Committed entries that wait to be applied, a group; beyond it the replay waits. */
    public long applyQueueMaxBytes() {
        return number("apply-queue-max-bytes");
    }

    public int entriesInFlightMax() {
        return integer("entries-in-flight-max");
    }

    public long logMemoryMaxBytes() {
        return number("log-memory-max-bytes");
    }

    // -- observing ----------------------------------------------------------------------------------------------

    /** debug, verbose, notice, warning or nothing. */
    public String logLevel() {
        return value("loglevel");
    }

    /** Empty = standard output. */
    public String logFile() {
        return value("logfile");
    }

    /** no, yes or local. */
    public String debugCommand() {
        return value("enable-debug-command");
    }
}
