package dev.balsa.node.config;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.Arguments;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.MachineMemory;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.transport.IoTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's validated startup configuration, with the defaults filled in. Immutable. Parsed from a file in redis.conf's
 * syntax and from {@code --directive value} arguments, which override the file.
 */
public final class NodeConfig {
    private static final int RAFT_PORT_DISTANCE = 10_000;
    private static final int SOCKET_PORTS = 10_000;
    private static final int BOOTSTRAP_DELAY_MILLIS = 5_000;

    private final Map<String, String> values;
    private final GivenLines lines;
    private final List<ClusterMap.Node> members;
    private final @Nullable Path file;

    private NodeConfig(
            Map<String, String> values, GivenLines lines, List<ClusterMap.Node> members, @Nullable Path file) {
        this.values = Map.copyOf(values);
        this.lines = lines;
        this.members = List.copyOf(members);
        this.file = file;
    }

    /**
     * Reads a file and arguments.
     *
     * @param file null if there are only arguments
     * @param arguments as redis-server takes them: {@code --port 7000 --maxmemory 1gb}
     * @throws ConfigFile.ConfigException with the location of the error and the allowed values
     */
    public static NodeConfig load(@Nullable Path file, List<String> arguments) {
        List<ConfigFile.Directive> lines = new ArrayList<>();
        if (file != null) {
            lines.addAll(ConfigFile.read(file));
        }
        lines.addAll(Arguments.parse(arguments));
        return of(lines, file == null ? null : file.toAbsolutePath().normalize());
    }

    /** Like {@link #load}, from lines that are already parsed. */
    public static NodeConfig of(List<ConfigFile.Directive> lines, @Nullable Path file) {
        GivenLines given = new GivenLines(lines);
        return new NodeConfig(given.values, given, given.members, file).complete(given.values);
    }

    /** Validates combinations of directives, and fills in derived values. */
    private NodeConfig complete(Map<String, String> all) {
        String where = file == null ? "command line: " : file + ": ";
        boolean listens = !bind().isEmpty() && (port() != 0 || tlsPort() != 0 || clusterPort() != 0);
        if (!listens && value("unixsocket").isEmpty()) {
            throw new ConfigFile.ConfigException(
                    where + "port, tls-port and cluster-port are all 0, or bind is empty, so no client could connect");
        }
        if (clusterPort() != 0 || !value("join").isEmpty()) {
            defaultToTls(all);
        }
        if (membersByName()) {
            return completeByNames(where, all);
        }
        if (members.isEmpty()) {
            if (raftPort() == 0) {
                int base = clientPort() != 0 ? clientPort() : clusterPort() != 0 ? clusterPort() : portOfSocket();
                all.put(
                        "raft-port",
                        Integer.toString(
                                base + RAFT_PORT_DISTANCE > 65_535
                                        ? base - RAFT_PORT_DISTANCE
                                        : base + RAFT_PORT_DISTANCE));
            }
            return new NodeConfig(all, lines, members, file);
        }
        if (nodeId().isEmpty()) {
            throw new ConfigFile.ConfigException(
                    where + "cluster-node lines require node-id, which identifies the line of this node");
        }
        ClusterMap.Node self = members.stream()
                .filter(node -> node.id().equals(nodeId()))
                .findFirst()
                .orElse(null);
        if (self == null) {
            throw new ConfigFile.ConfigException(
                    where + "node-id " + nodeId() + " does not appear in any cluster-node" + " line");
        }
        if (members.stream().map(ClusterMap.Node::id).distinct().count() != members.size()) {
            throw new ConfigFile.ConfigException(where + "two cluster-node lines have the same id");
        }
        return completeAs(self, members, all);
    }

    /** Derives a base port from the socket's path, so that several socket-only servers can run on one host. */
    private int portOfSocket() {
        return SOCKET_PORTS + Math.floorMod(unixSocket().toString().hashCode(), SOCKET_PORTS);
    }

    /** Derives the equivalent of {@code cluster-node} lines from {@code cluster-members}. */
    private NodeConfig completeByNames(String where, Map<String, String> all) {
        try {
            if (!members.isEmpty() || !nodeId().isEmpty()) {
                throw new ConfigFile.ConfigException("cluster-members derives node ids from host names: use either"
                        + " cluster-members, or cluster-node and node-id");
            }
            int client = clientPort() != 0 ? clientPort() : clusterPort();
            List<ClusterMap.Node> named = NamedMembers.of(
                    value("cluster-members"),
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
     * Returns a copy for a node that is in the cluster map but not in the configuration's member list.
     *
     * @param id the id of this node, which is one of {@code all}
     */
    public NodeConfig asMember(String id, List<ClusterMap.Node> all) {
        ClusterMap.Node self =
                all.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
        Map<String, String> changed = new HashMap<>(values);
        changed.put("node-id", id);
        return completeAs(self, all, changed);
    }

    /** Returns a copy for a node that will join the cluster at {@code address}. */
    public NodeConfig joining(String address) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put("join", address);
        return new NodeConfig(changed, lines, members, file);
    }

    private NodeConfig completeAs(ClusterMap.Node self, List<ClusterMap.Node> all, Map<String, String> values) {
        if (!given().contains("bind") && Bind.isLoopback(self.host())) {
            // A local cluster, such as that of `balsa up`.
            values.put("bind", Bind.LOOPBACK);
        }
        // A member's ports default to those in its own line, so the nodes' files need to differ only in node-id.
        for (Map.Entry<String, Integer> port : Map.of(
                        "port", self.port(), "cluster-port", self.clusterPort(), "raft-port", self.raftPort())
                .entrySet()) {
            if (!given().contains(port.getKey())) {
                values.put(port.getKey(), Integer.toString(port.getValue()));
            }
        }
        defaultToTls(values);
        return new NodeConfig(values, lines, all, file);
    }

    /** If clients must use TLS, so must the ports of the cluster, which serve the same data. */
    private void defaultToTls(Map<String, String> values) {
        if (port() == 0 && tlsPort() != 0) {
            Stream.of("tls-cluster", "tls-replication")
                    .filter(name -> !given().contains(name))
                    .forEach(name -> values.put(name, "yes"));
        }
    }

    /** The value of any directive, as CONFIG GET shows it. */
    public String value(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no directive " + name);
        }
        return value;
    }

    /** Returns new runtime settings, initialized from this configuration, for CONFIG SET to change. */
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

    /** Returns one log message about the directives without effect; empty if there are none. */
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

    /** The port for non-cluster clients; 0 = none. */
    public int port() {
        return integer("port");
    }

    /** The TLS port for non-cluster clients; 0 = none. */
    public int tlsPort() {
        return integer("tls-port");
    }

    /** The port that non-cluster clients use: {@link #port}, or {@link #tlsPort} if that is the only one; 0 = none. */
    public int clientPort() {
        return port() != 0 ? port() : tlsPort();
    }

    /** Returns whether the cluster port and the links to other nodes use only TLS. */
    public boolean tlsCluster() {
        return value("tls-cluster").equals("yes");
    }

    /** Returns whether any link to other processes of the cluster uses TLS, even optionally. */
    public boolean tlsLinks() {
        return !value("tls-cluster").equals("no") || !value("tls-replication").equals("no");
    }

    /** Returns whether Raft peers must prove a secret or present a certificate. */
    public boolean authenticatesPeers() {
        return !clusterSecret().isEmpty() || value("tls-replication").equals("yes");
    }

    /** The port for cluster-aware clients, proxies and other nodes; 0 = none. */
    public int clusterPort() {
        return integer("cluster-port");
    }

    /** The addresses to listen on. {@code *} means all; a leading minus marks an optional address. */
    public List<String> bind() {
        return value("bind").isBlank() ? List.of() : List.of(value("bind").split(" +", -1));
    }

    /** The path of the Unix socket; equal to {@link #dir()} if there is none. */
    public Path unixSocket() {
        return dir().resolve(value("unixsocket"));
    }

    /** Returns the number of event loops for that many local groups. A group runs on one loop, so more are no help. */
    public int ioThreads(int groups, int processors) {
        int configured = integer("io-threads");
        return configured > 0 ? configured : Math.max(1, Math.min(groups, processors - 1));
    }

    /** @throws ConfigFile.ConfigException if the configured transport is unavailable on this machine */
    public IoTransport ioTransport() {
        return IoTransport.named(value("io-transport"));
    }

    // -- cluster ------------------------------------------------------------------------------------------------

    /** 40 hex digits; if empty, the node generates an id and stores it in {@link #dir()}. */
    public String nodeId() {
        return value("node-id");
    }

    /** All members, including this node; empty for a standalone server. */
    public List<ClusterMap.Node> members() {
        return members;
    }

    /** Returns whether members are identified by host names, whose addresses may change at any restart. */
    public boolean membersByName() {
        return !value("cluster-members").isEmpty();
    }

    public int groups() {
        return integer("groups");
    }

    public int raftPort() {
        return integer("raft-port");
    }

    /** The address that replication listens on. If empty, the host of this node's cluster-node line, or 127.0.0.1. */
    public String raftBind() {
        return value("raft-bind");
    }

    /** Returns how long a node without data waits for an existing cluster before it bootstraps one. */
    public long bootstrapDelayMillis() {
        long configured = number("bootstrap-delay-millis");
        boolean local = members.stream().allMatch(member -> Bind.isLoopback(member.host()));
        return configured > 0 || local ? configured : BOOTSTRAP_DELAY_MILLIS;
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

    /** The {@code user} lines, each with a name and rules. */
    public List<ConfigFile.Directive> users() {
        return lines.users;
    }

    /** The ACL file; empty = none. As in Redis, a relative path is first looked up in {@link #dir()}. */
    public String aclFile() {
        Path file = dir().resolve(value("aclfile"));
        return value("aclfile").isEmpty() || !Files.exists(file) && Files.exists(Path.of(value("aclfile")))
                ? value("aclfile")
                : file.toString();
    }

    /** The secret shared by the cluster's nodes and proxies; if empty, the cluster trusts its network. */
    public String clusterSecret() {
        return value("cluster-secret").isEmpty() ? requirepass() : value("cluster-secret");
    }

    /** The idle timeout of clients; 0 = none. */
    public int timeoutSeconds() {
        return integer("timeout");
    }

    // -- data ---------------------------------------------------------------------------------------------------

    public int databases() {
        return integer("databases");
    }

    /** 0 = limited only by the arena size. */
    public long maxMemoryBytes() {
        return number("maxmemory");
    }

    /** Address space reserved for the keys and values of one group. */
    public long arenaMaxBytes() {
        return Math.min(number("arena-max-bytes"), MachineMemory.ofThisProcess().arenaBytes());
    }

    // -- files --------------------------------------------------------------------------------------------------

    /** The absolute path of the data directory. */
    public Path dir() {
        return Path.of(value("dir")).toAbsolutePath().normalize();
    }

    /** The directory with the files of the disk tier. */
    public Path tierDir() {
        return value("tier-dir").isEmpty()
                ? dir().resolve("tier")
                : dir().resolve(value("tier-dir")).resolve("balsa-tier").normalize();
    }

    /** The name of the dump in {@link #dir()}, which SAVE writes and the first start imports. */
    public String dbFileName() {
        return value("dbfilename");
    }

    /** The path of the dump; equal to {@link #dir()} if dumps are disabled. */
    public Path dumpFile() {
        return dir().resolve(dbFileName());
    }

    /** Returns whether strings in snapshots are compressed. */
    public boolean rdbCompression() {
        return value("rdbcompression").equals("yes");
    }

    /** {@code segments} or {@code rocksdb}. */
    public String raftLog() {
        return value("raft-log");
    }

    /** The rate limit for writing snapshots. */
    public long snapshotBytesPerSecondMax() {
        return number("snapshot-bytes-per-second-max");
    }

    /** Writes are rejected while the free disk space is below this. */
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

    /** Larger writes are rejected. */
    public int commandMaxBytes() {
        return integer("command-max-bytes");
    }

    /** The limit for writes waiting to enter the log, per group; further writes are rejected as busy. */
    public long waitingMaxBytes() {
        return number("waiting-max-bytes");
    }

    /** The limit for blocked clients, per group; further blocking commands are rejected. */
    public int blockedClientsMax() {
        return integer("blocked-clients-max");
    }

    /** The limit for committed entries waiting to be applied, per group; log replay pauses above it. */
    public long applyQueueMaxBytes() {
        return number("apply-queue-max-bytes");
    }

    public int entriesInFlightMax() {
        return integer("entries-in-flight-max");
    }

    public long logMemoryMaxBytes() {
        return number("log-memory-max-bytes");
    }

    // -- monitoring ---------------------------------------------------------------------------------------------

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
