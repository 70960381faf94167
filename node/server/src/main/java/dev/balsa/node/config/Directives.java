package dev.balsa.node.config;

import static dev.balsa.proxy.config.Directive.live;
import static dev.balsa.proxy.config.Directive.start;

import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ClientDirectives;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.DirectiveTable;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Kind.Bytes;
import dev.balsa.proxy.config.Kind.BytesOrPercent;
import dev.balsa.proxy.config.Kind.Choice;
import dev.balsa.proxy.config.Kind.Flag;
import dev.balsa.proxy.config.Kind.Headers;
import dev.balsa.proxy.config.Kind.KeyspaceEventClasses;
import dev.balsa.proxy.config.Kind.Member;
import dev.balsa.proxy.config.Kind.Percentiles;
import dev.balsa.proxy.config.Kind.Rights;
import dev.balsa.proxy.config.Kind.SavePoints;
import dev.balsa.proxy.config.Kind.Text;
import dev.balsa.proxy.config.Kind.Time;
import dev.balsa.proxy.config.Kind.UserRules;
import dev.balsa.proxy.config.Kind.WebAddress;
import dev.balsa.proxy.config.Kind.Whole;
import dev.balsa.proxy.config.Kind.Words;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.tls.TlsDirectives;
import dev.balsa.proxy.transport.IoTransport;
import dev.balsa.raft.LeasePolicy;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The table of all directives. Node directives are defined here, those shared with proxies in
 * {@link ConnectionDirectives} and {@link TlsDirectives}, and Redis directives that are fixed or ignored in
 * {@link RedisDirectives}. Immutable.
 */
public final class Directives {
    private static final long GIB = 1L << 30;
    private static final long MIB = 1L << 20;
    private static final Kind COUNT = new Whole(0, Integer.MAX_VALUE);
    /** Redis accepts any long; the value is clamped to an int when it is used. */
    private static final Kind MANY = new Whole(0, Long.MAX_VALUE);

    private static final Kind SIZE = new Bytes(0, Long.MAX_VALUE);
    private static final Kind PORT = new Whole(0, 65_535);

    private static final List<Directive> PORTS = List.of(
            live(
                    "port",
                    PORT,
                    "6379",
                    "Port for non-cluster clients, on which any node accepts any command; 0 disables it. CONFIG SET"
                            + " can change it only on a standalone server."),
            start(
                    "cluster-port",
                    PORT,
                    "0",
                    "Port for cluster-aware clients, proxies and other nodes; 0 disables it. With cluster-members, the"
                            + " default is port + 100."),
            start(
                    "bind",
                    new Words(),
                    Bind.EVERYWHERE,
                    "Addresses to listen on. An address with a leading minus is skipped if it is unavailable."),
            start("unixsocket", new Text(), "", "Path of a Unix socket for local clients; empty disables it."),
            start(
                    "unixsocketperm",
                    new Rights(),
                    "0",
                    "Permissions of the Unix socket in octal, as for chmod; with 0, the umask applies."),
            start(
                    "unixsocketgroup",
                    new Text(),
                    "",
                    "Group that owns the Unix socket; if empty, the group of the process."),
            start(
                    "tcp-backlog",
                    new Whole(0, Integer.MAX_VALUE),
                    "511",
                    "Maximum number of connections waiting to be accepted; the kernel may impose a lower limit. Raise"
                            + " it if thousands of clients connect simultaneously."),
            start(
                    "io-threads",
                    new Whole(0, 128),
                    "0",
                    "Number of event loops. Each serves a share of the connections and of the groups. 0 starts one for"
                            + " each group of the node, but leaves one processor to the Raft log and its transport."),
            start(
                    "io-transport",
                    new Choice(IoTransport.NAMES),
                    "auto",
                    "Network I/O implementation; auto selects epoll on Linux."));

    private static final List<Directive> CLIENTS = List.of(
            live(
                    "requirepass",
                    new Text(),
                    "",
                    "Password of the default user, unless a user line or the aclfile gives it one. An edit applies to"
                            + " the whole cluster when the node starts."),
            start(
                    "user",
                    new UserRules(),
                    "",
                    "Name and ACL rules of a user, one line per user. An edit applies to the whole cluster when the"
                            + " node starts."),
            start(
                    "aclfile",
                    new Text(),
                    "",
                    "ACL file with user definitions, which ACL LOAD reads and ACL SAVE writes."),
            live("acllog-max-len", MANY, "128", "Maximum number of entries in ACL LOG."),
            live(
                    "acl-pubsub-default",
                    new Choice(List.of("resetchannels", "allchannels")),
                    "resetchannels",
                    "Default Pub/Sub permissions of new users: no channels (resetchannels) or all channels"
                            + " (allchannels)."),
            live(
                    "maxmemory-clients",
                    new BytesOrPercent(Long.MAX_VALUE),
                    "0",
                    "Memory limit for all client connections, in bytes or as a percentage of maxmemory such as 5%."
                            + " Above it, the largest client is disconnected. 0 means no limit."),
            live(
                    "notify-keyspace-events",
                    new KeyspaceEventClasses(),
                    "",
                    "Classes of keyspace notifications that this node publishes for the groups that it leads; empty"
                            + " disables them."),
            live(
                    "info-cluster-enabled",
                    new Choice(List.of("auto", "yes", "no")),
                    "auto",
                    "Report cluster_enabled:1 in INFO on port, which the cluster clients of redis-py 4.1 to 5.0.7"
                            + " require of their seed. With auto, only a cluster that an earlier release has created"
                            + " does so."),
            live(
                    "user-limits",
                    new Kind.Table(
                            List.of(new Kind.Text(), COUNT, new Whole(0, 1_000_000_000)),
                            "<user> <connections> <commands-per-second>"),
                    "",
                    "Maximum number of connections and of commands per second of an ACL user, at each node and proxy;"
                            + " 0 means no limit. Commands above the rate are delayed. Lines accumulate."));

    private static final List<Directive> DATA = List.of(
            start("databases", new Whole(1, FrontendSettings.DATABASES_MAX), "16", "Number of databases."),
            live(
                    "maxmemory",
                    SIZE,
                    "0",
                    "Memory limit in bytes for the keys, values and tables of all groups on this node; 0 derives it"
                            + " from the machine's memory."),
            live(
                    "node-maxmemory",
                    SIZE,
                    "0",
                    "A lower memory limit for this node alone, which keeps more of its values in the disk tier; 0 means none."),
            live(
                    "tier-max-bytes",
                    SIZE,
                    "0",
                    "Maximum size of the values that each node keeps on disk when maxmemory is reached, counted as in memory; 0 disables the disk tier. Allow 2.25 times as much for its files."),
            start(
                    "tier-dir",
                    new Text(),
                    "",
                    "Directory in which the disk tier creates its subdirectory balsa-tier, which is emptied at each start. If empty, the tier is in the subdirectory tier of dir."),
            live(
                    "tier-placement",
                    new Choice(List.of("coldest", "random", "all")),
                    "coldest",
                    "Values that move to the disk tier. For tests, random and all move values after each log entry, however much memory is free."),
            live(
                    "maxmemory-policy",
                    new Choice(EvictionPolicy.texts()),
                    "noeviction",
                    "Eviction policy that applies when maxmemory is reached, and the disk tier is disabled or full."),
            live(
                    "database-memory",
                    new Kind.Table(
                            List.of(
                                    new Whole(0, FrontendSettings.DATABASES_MAX - 1),
                                    SIZE,
                                    new Choice(EvictionPolicy.texts())),
                            "<database> <bytes> <policy>"),
                    "",
                    "Memory limit and eviction policy of a database, in all groups on this node; a limit of 0 means"
                            + " none. The policy replaces maxmemory-policy for the database. Lines accumulate."),
            live(
                    "maxmemory-samples",
                    new Whole(1, Integer.MAX_VALUE),
                    "5",
                    "Number of keys sampled for each eviction; capped at 64."),
            live(
                    "lfu-log-factor",
                    COUNT,
                    "10",
                    "Logarithmic factor of the LFU access counter; higher values make it grow more slowly."),
            live(
                    "lfu-decay-time",
                    COUNT,
                    "1",
                    "Time in minutes after which the LFU counter of an unused key is decremented."),
            start(
                    "arena-max-bytes",
                    new Bytes(64 * MIB, 1L << 50),
                    Long.toString(4096 * GIB),
                    "Maximum virtual address space in bytes for the keys and values of one group. At most twice the"
                            + " machine's memory is reserved, or 16 GB on a small machine."),
            live(
                    "activedefrag",
                    new Flag(),
                    "yes",
                    "Whether fragmented memory is compacted in the background and returned to the system."));

    /** The leader's values apply to all replicas. */
    private static final List<Directive> FORMS = List.of(
            live("hash-max-listpack-entries", MANY, "512", "Maximum number of fields of a hash in listpack encoding."),
            live(
                    "hash-max-listpack-value",
                    SIZE,
                    "64",
                    "Maximum size in bytes of a field or value of a hash in listpack encoding."),
            live(
                    "list-max-listpack-size",
                    new Whole(Integer.MIN_VALUE, Integer.MAX_VALUE),
                    "-2",
                    "Maximum number of elements in each listpack of a list, or -1 to -5 for a size limit of 4 to 64"
                            + " KB."),
            live(
                    "set-max-intset-entries",
                    MANY,
                    "512",
                    "Maximum number of members of a set of integers in intset encoding."),
            live("set-max-listpack-entries", MANY, "128", "Maximum number of members of a set in listpack encoding."),
            live(
                    "set-max-listpack-value",
                    MANY,
                    "64",
                    "Maximum size in bytes of a member of a set in listpack encoding."),
            live(
                    "zset-max-listpack-entries",
                    MANY,
                    "128",
                    "Maximum number of members of a sorted set in listpack encoding."),
            live(
                    "zset-max-listpack-value",
                    SIZE,
                    "64",
                    "Maximum size in bytes of a member of a sorted set in listpack encoding."),
            live("stream-node-max-bytes", SIZE, "4096", "Maximum size in bytes of one internal node of a stream."),
            live("stream-node-max-entries", MANY, "100", "Maximum number of entries in one internal node of a stream."),
            live("hll-sparse-max-bytes", SIZE, "3000", "Maximum size in bytes of a HyperLogLog in sparse encoding."));

    /** The leader's values apply to all replicas. */
    private static final List<Directive> SCRIPTS = List.of(
            live(
                    "script-instructions-max",
                    new Whole(1000, Long.MAX_VALUE),
                    "2000000000",
                    "Maximum number of Lua instructions before a script is aborted. A typical endless loop reaches"
                            + " the default within twenty seconds."),
            live(
                    "script-memory-max-bytes",
                    new Bytes(MIB, GIB),
                    Long.toString(64 * MIB),
                    "Memory limit of a script in bytes. A script may exceed it while most of the heap is free. The"
                            + " reply of a command that the script calls may never exceed it."),
            live(
                    "script-cache-max-scripts",
                    new Whole(1, 1_000_000),
                    "500",
                    "Maximum number of cached scripts that were run with EVAL but not loaded with SCRIPT LOAD."),
            live(
                    "busy-reply-threshold",
                    new Whole(0, Long.MAX_VALUE),
                    "5000",
                    "Run time of a script in milliseconds after which other clients get BUSY errors and can kill it; 0"
                            + " disables this."));

    private static final List<Directive> FILES = List.of(
            start("dir", new Text(), ".", "Data directory of this node."),
            start("dbfilename", new Text(), "dump.rdb", "Name of the RDB dump in dir; empty disables the dump."),
            // The dump is only for backups, so Redis' default save points at one and five minutes are omitted.
            live(
                    "save",
                    new SavePoints(),
                    "3600 1",
                    "Save points for the RDB dump, as pairs of seconds and number of changes. The dump is only for"
                            + " backups; the Raft log provides durability."),
            // Off by default: with 5M values of 64 bytes, compression took 13 s instead of 1 s, on cores that serve
            // clients.
            start(
                            "rdbcompression",
                            new Flag(),
                            "no",
                            "Compress snapshots and dumps. Writing them then takes much longer.")
                    .later(),
            start(
                    "raft-log",
                    new Choice(List.of("segments", "rocksdb")),
                    "segments",
                    "Storage engine of the Raft log: Balsa's own segment files, or JRaft's RocksDB store."),
            start(
                    "snapshot-bytes-per-second-max",
                    new Bytes(MIB, 1L << 50),
                    Long.toString(100 * MIB),
                    "Maximum rate at which a snapshot is written, in bytes per second."),
            live(
                    "snapshot-log-bytes",
                    new Bytes(MIB, 1L << 50),
                    Long.toString(256 * MIB),
                    "Growth of the Raft log in bytes before a snapshot compacts it. If the data set is larger, its"
                            + " size is the threshold."),
            start(
                    "disk-reserve-bytes",
                    new Bytes(0, 1L << 50),
                    Long.toString(256 * MIB),
                    "Minimum free disk space in bytes; below it, the node accepts no writes."));

    /** Must be the same on all nodes, because the current leader of the metadata group takes the backups. */
    private static final List<Directive> BACKUPS = List.of(
            live(
                    "backup-to",
                    new Text(),
                    "",
                    "Destination of automatic backups: a directory that all nodes can access, or s3://bucket/name."
                            + " Empty disables automatic backups."),
            live(
                    "backup-every",
                    new Time(false),
                    "6h",
                    "Interval between automatic full backups, for example 30m, 12h or 7d."),
            live(
                            "backup-retention",
                            new Time(true),
                            "",
                            "Period for which recovery points are kept, for example 7d; backups that are no longer"
                                    + " needed are deleted. If empty, nothing is deleted.")
                    .formerly("backup-for"),
            live(
                    "backup-log",
                    new Flag(),
                    "yes",
                    "Archive every change between full backups, for point-in-time recovery to any second."),
            live(
                    "backup-standby",
                    new Flag(),
                    "yes",
                    "Buffer the changes on every replica, so that a new leader continues the change log"
                            + " without a new full backup. Costs processor time for each write."),
            live(
                    "backup-buffer-bytes",
                    new Bytes(MIB, 1L << 50),
                    Long.toString(1024L * MIB),
                    "Limit in bytes for the changes that a node keeps until they are archived. Beyond it, the change log gets a gap."),
            live(
                    "backup-key-file",
                    new Text(),
                    "",
                    "File with the key that encrypts backups; if empty, backups are not encrypted. Earlier"
                            + " keys follow, as NEW:OLD."));

    private static final List<Directive> REPLICATION = List.of(
            start(
                    "node-id",
                    new Text(),
                    "",
                    "Id of this node, 40 hex digits; if empty, it is generated at the first start."),
            start(
                    "cluster-secret",
                    new Text(),
                    "",
                    "Shared secret that authenticates the nodes and proxies of a cluster; must be the same on all. If"
                            + " empty, requirepass is used."),
            start(
                    "cluster-alternate-secret",
                    new Text(),
                    "",
                    "A second secret that is accepted from nodes and proxies while cluster-secret is being changed."),
            start("raft-port", PORT, "0", "Port for Raft replication; 0 means port + 10000."),
            start(
                    "skip-commands",
                    new Text(),
                    "",
                    "Positions of logged commands that are not executed, to end a crash loop. All nodes must have"
                            + " the same value; see the runbook."),
            start(
                    "raft-bind",
                    new Text(),
                    "",
                    "Address on which raft-port listens; if empty, the host in this node's cluster-node line. With"
                            + " cluster-members, the default follows bind."),
            start(
                    "tls-replication",
                    new Choice(TlsDirectives.LINKS),
                    "no",
                    "Use TLS for Raft replication. The value optional accepts both TLS and plaintext, for a rolling"
                            + " change."
                            + " In a cluster with port 0 and tls-port, the default is yes."),
            start(
                    "cluster-node",
                    new Member(),
                    "",
                    "An initial member of the cluster: id, host, port, cluster-port and raft-port. One line per"
                            + " member, the same on all nodes."),
            start(
                    "cluster-members",
                    new Words(),
                    "",
                    "Host names of the initial members of the cluster; an alternative to cluster-node. The initial"
                            + " members need identical lists. A node that joins later adds its own name to its list."),
            start("node-name", new Text(), "", "Name of this node in cluster-members; if empty, the host name."),
            start(
                    "join",
                    new Words(),
                    "",
                    "Addresses (host:port) of one or more nodes of an existing cluster that this node joins. With"
                            + " it, a node without data never bootstraps a cluster."),
            start(
                    "bootstrap-delay-millis",
                    new Whole(0, 3_600_000),
                    "0",
                    "Time for which a member without data waits to be found by an existing cluster before it"
                            + " bootstraps a new one; 0 means 5 seconds, or none if all members are on loopback."),
            start(
                    "groups",
                    new Whole(1, 64),
                    "1",
                    "Number of Raft groups that share the hash slots. It applies only at the first start; change it"
                            + " later with 'balsa cluster groups'."),
            start(
                    "zone",
                    new Text(),
                    "",
                    "Failure domain of this node, such as a rack. The replicas of a group are spread across zones. If"
                            + " empty, each host is its own zone."),
            start(
                            "availability-zone",
                            new Text(),
                            "",
                            "Alias of zone, as named in Valkey. It applies if zone is empty.")
                    .later(),
            live(
                    "replace-dead-after-seconds",
                    new Whole(0, 2_592_000),
                    "900",
                    "Time in seconds after which the replicas of an unreachable node are re-created on other nodes; 0"
                            + " disables this. Applies only if there are more nodes than replicas per group."),
            live(
                    "move-bytes-per-second-max",
                    new Bytes(64 << 10, 1L << 40),
                    Long.toString(50 * MIB),
                    "Maximum rate at which a group sends data during a slot migration, in bytes per second."),
            live(
                    "balance-after-seconds",
                    new Whole(0, 2_592_000),
                    "600",
                    "Time in seconds for which load must be uneven before replicas or slots are moved; leaders move"
                            + " after a tenth of it. 0 disables balancing by load."),
            start(
                    "election-timeout-millis",
                    new Whole(50, 60_000),
                    "350",
                    "Time in milliseconds without contact from the leader after which a follower starts an election."
                            + " Measured delays extend it."),
            start(
                    "election-spread-millis",
                    new Whole(10, 60_000),
                    "150",
                    "Maximum random delay in milliseconds that is added to the election timeout, to avoid split"
                            + " votes."),
            live(
                    "spread-leaders-after-millis",
                    new Whole(0, 86_400_000),
                    "10000",
                    "Minimum time in milliseconds that a node leads a group before Balsa may transfer the leadership to"
                            + " spread the leaders evenly over the nodes; 0 disables these transfers."),
            start(
                    "command-max-bytes",
                    new Bytes(MIB, Integer.MAX_VALUE),
                    Long.toString(512 * MIB),
                    "Maximum size of a write command in bytes; capped at an eighth of the heap."),
            start(
                    "blocked-clients-max",
                    new Whole(1, 1_000_000),
                    "100000",
                    "Maximum number of clients waiting in blocking commands, per group."),
            live(
                    "read-consistency",
                    new Choice(List.of("quorum", "leader-lease", "replica-lease")),
                    "quorum",
                    "How a read proves that it is current: by a round trip to a quorum, or by a lease of the leader or"
                            + " of every replica. Leases assume that all clocks run at nearly the same rate."),
            live(
                    "lease-millis",
                    new Whole(50, LeasePolicy.MILLIS_MAX),
                    "250",
                    "Duration of a read lease in milliseconds. It should be at least five round trips between the"
                            + " nodes. A failed follower that holds a lease delays writes once by up to this time."),
            live(
                    "feed-max-bytes",
                    SIZE,
                    "0",
                    "Size in bytes of each group's change feed, which is kept in the heap and read with XREAD; 0"
                            + " disables the feed. Must be the same on all nodes."),
            live(
                    "repl-backlog-size",
                    new Bytes(1, Long.MAX_VALUE),
                    "1048576",
                    "Size in bytes of the replication backlog, from which a Redis replica resumes after a disconnect;"
                            + " capped at a quarter of the heap."),
            live(
                    "repl-backlog-ttl",
                    new Whole(0, Long.MAX_VALUE),
                    "3600",
                    "Time in seconds for which the replication backlog is kept after the last Redis replica"
                            + " disconnects; 0 means no limit."),
            live(
                    "min-replicas-to-write",
                    COUNT,
                    "0",
                    "Number of replicas that a leader needs to accept writes; with fewer, writes get NOREPLICAS. Followers count, and so do Redis replicas of the leader's node. A quorum always has half of the followers."),
            live(
                    "min-replicas-max-lag",
                    COUNT,
                    "10",
                    "Time in seconds for which a replica that has fallen behind still counts for min-replicas-to-write; 0 disables that minimum."),
            live(
                    "repl-timeout",
                    new Whole(1, Integer.MAX_VALUE),
                    "60",
                    "Time in seconds after which a silent Redis replica is disconnected."),
            live(
                    "repl-dialect",
                    new Choice(List.of("auto", "redis-7.0", "redis-7.4", "redis-8.8")),
                    "auto",
                    "Release of the Redis replicas. With auto, a replica that cannot hold all data is refused. A named"
                            + " release lets every replica omit what it cannot hold."),
            live(
                    "repl-ping-replica-period",
                    new Whole(1, Integer.MAX_VALUE),
                    "10",
                    "Interval in seconds between PINGs to Redis replicas."));

    private static final List<Directive> BATCHING = List.of(
            start(
                    "batch-max-bytes",
                    new Bytes(1024, 256 * MIB),
                    Long.toString(MIB),
                    "Maximum size in bytes of a batch of commands in one Raft log entry."),
            start(
                    "batch-max-commands",
                    new Whole(1, 65_536),
                    "4096",
                    "Maximum number of commands in one Raft log entry."),
            start(
                    "waiting-max-bytes",
                    new Bytes(MIB, 16 * GIB),
                    Long.toString(256 * MIB),
                    "Maximum total size in bytes of the writes waiting to enter the Raft log, per group."),
            start(
                    "apply-queue-max-bytes",
                    new Bytes(MIB, 16 * GIB),
                    Long.toString(64 * MIB),
                    "Maximum total size in bytes of the committed entries waiting to be applied, per group."
                            + " The groups with which a node starts share at most 1/8 of its heap."),
            start(
                    "entries-in-flight-max",
                    new Whole(0, 4096),
                    "0",
                    "Maximum number of Raft log entries that are proposed but not yet committed, per group; 0 derives"
                            + " it from the round-trip time between the nodes."),
            start(
                    "log-memory-max-bytes",
                    new Bytes(MIB, 16 * GIB),
                    Long.toString(64 * MIB),
                    "Maximum size in bytes of the tail of the Raft log that is cached in memory for followers."));

    private static final List<Directive> WATCHING = List.of(
            live(
                    "shutdown-timeout",
                    new Whole(0, Integer.MAX_VALUE),
                    "10",
                    "Maximum duration of a graceful shutdown in seconds."),
            live(
                    "loglevel",
                    new Choice(List.of("debug", "verbose", "notice", "warning", "nothing")),
                    "notice",
                    "Verbosity of the server log."),
            start("logfile", new Text(), "", "File for the server log; if empty, standard output."),
            start(
                    "pidfile",
                    new Text(),
                    "",
                    "File that contains the process id while the server runs; empty disables it."),
            start(
                    "supervised",
                    new Choice(List.of("no", "systemd", "upstart", "auto")),
                    "no",
                    "Accepted for compatibility. Regardless of this value, systemd is notified of readiness whenever"
                            + " NOTIFY_SOCKET is set."),
            live(
                    "slowlog-log-slower-than",
                    new Whole(-1, Long.MAX_VALUE),
                    "10000",
                    "Execution time in microseconds from which a command is recorded in SLOWLOG; -1 disables the slow"
                            + " log."),
            live(
                    "slow-request-millis",
                    new Whole(0, Integer.MAX_VALUE),
                    "10",
                    "Time in milliseconds from arrival to reply from which a request is recorded in BALSA SLOW; 0"
                            + " disables this."),
            start(
                    "trace-endpoint",
                    new WebAddress(),
                    "",
                    "Base URL of an OpenTelemetry collector that receives slow requests (see slow-request-millis) as"
                            + " traces, for example http://127.0.0.1:4318. If empty, OTEL_EXPORTER_OTLP_ENDPOINT"
                            + " applies; without either, tracing is disabled."),
            start(
                    "trace-headers",
                    new Headers(),
                    "",
                    "HTTP headers for the collector, for example Authorization=Bearer%20TOKEN. If empty,"
                            + " OTEL_EXPORTER_OTLP_HEADERS applies."),
            live(
                    "metrics-prefixes",
                    new Whole(0, 1_000),
                    "0",
                    "Number of key prefixes exported to Prometheus, in order of memory usage. Each prefix is a"
                            + " separate series."),
            live(
                    "latency-monitor-threshold",
                    MANY,
                    "0",
                    "Duration in milliseconds from which an event is recorded by the latency monitor (LATENCY); 0"
                            + " disables it."),
            live("latency-tracking", new Flag(), "yes", "Report the latency percentiles of each command in INFO."),
            live(
                    "latency-tracking-info-percentiles",
                    new Percentiles(),
                    "50 99 99.9",
                    "Percentiles of command latency that INFO reports."),
            live(
                    "commandlog-request-larger-than",
                    new Whole(-1, Long.MAX_VALUE),
                    "1048576",
                    "Size in bytes from which a request is recorded in COMMANDLOG; -1 disables this log."),
            live(
                    "commandlog-reply-larger-than",
                    new Whole(-1, Long.MAX_VALUE),
                    "1048576",
                    "Size in bytes from which a reply is recorded in COMMANDLOG; -1 disables this log."),
            live("commandlog-large-request-max-len", COUNT, "128", "Maximum number of large requests in COMMANDLOG."),
            live("commandlog-large-reply-max-len", COUNT, "128", "Maximum number of large replies in COMMANDLOG."),
            live(
                    "cluster-slot-stats-enabled",
                    new Flag(),
                    "no",
                    "Count the execution time and the traffic of each slot for CLUSTER SLOT-STATS."),
            live("slowlog-max-len", COUNT, "128", "Maximum number of entries in SLOWLOG."),
            start(
                    "enable-debug-command",
                    new Choice(List.of("no", "yes", "local")),
                    "no",
                    "Allow the DEBUG command for no clients (no), all clients (yes) or local clients only (local)."));

    /** A titled section of the configuration reference. */
    record Section(String title, List<Directive> rows) {}

    /** Contains every directive once, in the order of {@link #all}. */
    static final List<Section> SECTIONS = List.of(
            new Section("Ports and addresses", PORTS),
            new Section("Users and clients", CLIENTS),
            new Section("Client limits", ClientDirectives.ALL),
            new Section("Data", DATA),
            new Section("Value encodings", FORMS),
            new Section("Scripts", SCRIPTS),
            new Section("Persistence", FILES),
            new Section("Backups", BACKUPS),
            new Section("Replication", REPLICATION),
            new Section("Logging and monitoring", WATCHING),
            new Section("Connections", ConnectionDirectives.ALL),
            new Section("TLS", TlsDirectives.ALL),
            new Section("Advanced: batches and queues", BATCHING),
            new Section("Redis directives that accept only one value", RedisDirectives.ONE_MEANING),
            new Section("Redis directives with fixed behavior", RedisDirectives.ALWAYS),
            new Section("Redis directives without effect", RedisDirectives.NO_EFFECT),
            new Section("Directives of Valkey and other Redis versions without effect", RedisDirectives.OF_OTHERS),
            new Section("Hidden Redis directives without effect", RedisDirectives.HIDDEN));

    static final DirectiveTable TABLE = new DirectiveTable(
            SECTIONS.stream().flatMap(section -> section.rows().stream()).toList(),
            RedisDirectives.ALIASES,
            RedisDirectives.HIDDEN.stream().map(Directive::name).collect(Collectors.toSet()));

    private Directives() {}

    /** Returns the directive with this lower-case name or alias, or null. */
    public static @Nullable Directive find(String name) {
        return TABLE.find(name);
    }

    /** Returns all directives in table order. */
    public static Collection<Directive> all() {
        return TABLE.all();
    }
}
