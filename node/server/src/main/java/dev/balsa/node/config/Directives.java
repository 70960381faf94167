package dev.balsa.node.config;

import static dev.balsa.proxy.config.Directive.live;
import static dev.balsa.proxy.config.Directive.start;

import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.DirectiveTable;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Kind.Bytes;
import dev.balsa.proxy.config.Kind.BytesOrPercent;
import dev.balsa.proxy.config.Kind.Choice;
import dev.balsa.proxy.config.Kind.Flag;
import dev.balsa.proxy.config.Kind.KeyspaceEventClasses;
import dev.balsa.proxy.config.Kind.Member;
import dev.balsa.proxy.config.Kind.OutputLimits;
import dev.balsa.proxy.config.Kind.Percentiles;
import dev.balsa.proxy.config.Kind.Rights;
import dev.balsa.proxy.config.Kind.SavePoints;
import dev.balsa.proxy.config.Kind.Text;
import dev.balsa.proxy.config.Kind.Time;
import dev.balsa.proxy.config.Kind.UserRules;
import dev.balsa.proxy.config.Kind.WebAddress;
import dev.balsa.proxy.config.Kind.Whole;
import dev.balsa.proxy.config.Kind.Words;
import dev.balsa.proxy.tls.TlsDirectives;
import dev.balsa.proxy.transport.IoTransport;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The table of all directives: those of a node in this file, those that proxies have too in {@link
 * ConnectionDirectives} and {@link TlsDirectives}, those of Redis that mean one thing here or nothing in {@link
 * RedisDirectives}. Immutable.
 */
public final class Directives {
    private static final int DATABASES_MAX = 16_384;
    private static final long GIB = 1L << 30;
    private static final long MIB = 1L << 20;
    private static final Kind COUNT = new Whole(0, Integer.MAX_VALUE);
    /** Redis takes more than anybody has: what counts is an int. */
    private static final Kind MANY = new Whole(0, Long.MAX_VALUE);
    private static final Kind SIZE = new Bytes(0, Long.MAX_VALUE);
    private static final Kind PORT = new Whole(0, 65_535);

    private static final List<Directive> PORTS = List.of(
            live("port", PORT, "6379",
                    "Port for plain clients, whose commands any node takes; 0: closed. Only a server alone changes "
                            + "it."),
            start("cluster-port", PORT, "0", "Port for cluster-aware clients, proxies and other nodes; 0: closed."),
            start("bind", new Words(), Bind.EVERYWHERE,
                    "Addresses to listen on; a minus before one: only if it exists."),
            start("unixsocket", new Text(), "", "File of a socket for clients of this machine; empty: none."),
            start("unixsocketperm", new Rights(), "0", "Rights of that file, as for chmod; 0: as the umask says."),
            start("unixsocketgroup", new Text(), "", "Group of that file; empty: that of the process."),
            start("tcp-backlog", new Whole(0, Integer.MAX_VALUE), "511",
                    "Connections that wait to be accepted; the system may allow fewer. "
                            + "Raise it if thousands come at once."),
            start("io-threads", new Whole(1, 128), "1",
                    "Event loops. Each serves a part of the connections and of the groups."),
            start("io-transport", new Choice(IoTransport.NAMES), "auto",
                    "How sockets are read and written; auto is epoll on Linux."));

    private static final List<Directive> CLIENTS = List.of(
            live("requirepass", new Text(), "", "Password of the default user, until the first ACL SETUSER."),
            // Users: the first definition; from the first ACL SETUSER on the cluster keeps them.
            start("user", new UserRules(), "", "A user and his rules, a line for each, until the first ACL SETUSER."),
            start("aclfile", new Text(), "", "File of users for ACL LOAD and ACL SAVE."),
            live("acllog-max-len", MANY, "128", "Entries that ACL LOG keeps."),
            live("acl-pubsub-default", new Choice(List.of("resetchannels", "allchannels")), "resetchannels",
                    "Channels that a new user may use: all or none."),
            live("maxclients", new Whole(1, (1L << 32) - 1), "10000",
                    "Connections at once; fewer where the system allows fewer open files."),
            live("maxmemory-clients", new BytesOrPercent(Long.MAX_VALUE), "0",
                    "Memory of all connections, or a part of maxmemory such as 5%; beyond it the largest is closed. "
                            + "0: no limit."),
            live("timeout", new Whole(0, Integer.MAX_VALUE), "0",
                    "Seconds after which an idle client is closed; 0: never."),
            live("proto-max-bulk-len", new Bytes(MIB, Long.MAX_VALUE), "536870912",
                    "The longest argument of a command; 2gb is the most."),
            live("client-query-buffer-limit", new Bytes(MIB, Long.MAX_VALUE), "1073741824",
                    "The longest command; 4gb is the most."),
            live("client-output-buffer-limit", new OutputLimits(),
                    "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60",
                    "Unread replies for which a client is closed: class, at once, for some time, seconds."),
            live("client-subscriptions-max", new Whole(0, Integer.MAX_VALUE), "100000",
                    "Channels and patterns that one client may subscribe to."),
            live("notify-keyspace-events", new KeyspaceEventClasses(), "",
                    "Events of keys that this node publishes, for the groups that it leads."),
            live("tracking-table-max-keys", new Whole(0, Long.MAX_VALUE), "1000000",
                    "Keys that are remembered for CLIENT TRACKING."),
            live("client-unanswered-max", new Whole(1, 1 << 20), "4096",
                    "Commands of one connection that may be unanswered; then no more are read from it."),
            live("route-timeout-millis", new Whole(0, 3_600_000), "5000",
                    "How long a command waits for a leader before it is refused with CLUSTERDOWN."),
            live("busy-wait-millis", new Whole(0, 3_600_000), "1000",
                    "How long a command waits for room before it is refused with TRYAGAIN."));

    private static final List<Directive> DATA = List.of(
            start("databases", new Whole(1, DATABASES_MAX), "16", "Number of databases."),
            live("maxmemory", SIZE, "0",
                    "Keys, values and tables of all groups of this node; 0: no limit."),
            live("maxmemory-policy", new Choice(EvictionPolicy.texts()), "noeviction",
                    "What is evicted when memory is full."),
            live("maxmemory-samples", new Whole(1, Integer.MAX_VALUE), "5",
                    "Keys that are compared for each that is evicted; 64 is the most."),
            live("lfu-log-factor", COUNT, "10", "How slowly the count of a key's uses grows."),
            live("lfu-decay-time", COUNT, "1", "Minutes after which the count of an unused key falls by one."),
            start("arena-max-bytes", new Bytes(64 * MIB, 1L << 50), Long.toString(16 * GIB),
                    "Address space for the keys and values of one group."));

    /** Of the leader's node, for all replicas. */
    private static final List<Directive> FORMS = List.of(
            live("hash-max-listpack-entries", MANY, "512", "Fields of the largest hash that is packed."),
            live("hash-max-listpack-value", SIZE, "64", "Longest field or value in a packed hash."),
            live("list-max-listpack-size", new Whole(Integer.MIN_VALUE, Integer.MAX_VALUE), "-2",
                    "Elements in each part of a list, or -1 to -5 for 4 to 64 KB."),
            live("set-max-intset-entries", MANY, "512", "Members of the largest set of whole numbers that is packed."),
            live("set-max-listpack-entries", MANY, "128", "Members of the largest other set that is packed."),
            live("set-max-listpack-value", MANY, "64", "Longest member in a packed set."),
            live("zset-max-listpack-entries", MANY, "128", "Members of the largest sorted set that is packed."),
            live("zset-max-listpack-value", SIZE, "64", "Longest member in a packed sorted set."),
            live("stream-node-max-bytes", SIZE, "4096", "Size of a node of a stream."),
            live("stream-node-max-entries", MANY, "100", "Entries in a node of a stream."),
            live("hll-sparse-max-bytes", SIZE, "3000", "Longest HyperLogLog in its sparse form."));

    /** Of the leader's node, for all replicas. */
    private static final List<Directive> SCRIPTS = List.of(
            live("script-instructions-max", new Whole(1000, Long.MAX_VALUE), "2000000000",
                    "Instructions after which a script ends; the default takes from seconds to over a minute."),
            live("script-memory-max-bytes", new Bytes(MIB, GIB), Long.toString(64 * MIB),
                    "Memory that a script may allocate before it asks for more, which it gets while most of the heap is"
                            + " free. Also the longest reply in it."),
            live("script-cache-max-scripts", new Whole(1, 1_000_000), "500",
                    "Scripts that are kept though they were only evaluated."),
            live("busy-reply-threshold", new Whole(0, Long.MAX_VALUE), "5000",
                    "Milliseconds after which others hear BUSY while a script runs, and can end it; 0: never."));

    private static final List<Directive> FILES = List.of(
            start("dir", new Text(), ".", "Where everything of this node is kept."),
            start("dbfilename", new Text(), "dump.rdb", "Name of the dump in dir; empty: none is written."),
            // Writes the dump for backups; the data is safe without it. Redis has points for a minute and five, too.
            live("save", new SavePoints(), "3600 1",
                    "Seconds and changes after which the dump is written. It is for backups: the log keeps "
                    + "everything."),
            live("appendfsync", new Choice(List.of("always", "everysec", "no")), "always",
                    "When writes are on the disk: before they are answered, each second, or when the system likes."),
            // Compressing took 13 s where writing took 1 s (5M values of 64 bytes), on cores that serve clients.
            start("rdbcompression", new Flag(), "no",
                    "Whether snapshots and dumps are compressed, which takes much longer.").later(),
            start("raft-log", new Choice(List.of("segments", "rocksdb")), "segments", "How the log is stored."),
            start("snapshot-bytes-per-second-max", new Bytes(MIB, 1L << 50), Long.toString(100 * MIB),
                    "How fast a snapshot is written at most."),
            live("snapshot-log-bytes", new Bytes(MIB, 1L << 50), Long.toString(256 * MIB),
                    "How long the log grows, at least, before a snapshot shortens it."),
            start("disk-reserve-bytes", new Bytes(0, 1L << 50), Long.toString(256 * MIB),
                    "With less free space than this a node takes no writes."));

    /** The same on all nodes: the one that leads the first group keeps them. */
    private static final List<Directive> BACKUPS = List.of(
            live("backup-to", new Text(), "",
                    "Where backups are kept: a folder that all nodes have, or s3://bucket/name; empty: nowhere."),
            live("backup-every", new Time(false), "6h", "How often everything is copied."),
            live("backup-retention", new Time(true), "",
                    "How long a moment can be restored; empty: for ever.").formerly("backup-for"),
            live("backup-log", new Flag(), "yes", "Whether each change is kept, too, and any second can be restored."),
            live("backup-standby", new Flag(), "yes",
                    "Whether all nodes remember the last minute, so that another one goes on with backup-log without a "
                    + "new copy. Costs a tenth of the writes."),
            live("backup-key-file", new Text(), "", "File with the key that seals them; empty: they are not sealed."));

    private static final List<Directive> REPLICATION = List.of(
            start("node-id", new Text(), "", "40 hex digits; empty: made at the first start."),
            // What nodes and proxies know of each other, the same on all; empty: requirepass.
            start("cluster-secret", new Text(), "",
                    "What nodes and proxies of a cluster know, the same on all; empty: requirepass."),
            start("raft-port", PORT, "0", "Port for replication; 0: 10000 above port."),
            start("raft-bind", new Text(), "",
                    "Address for replication; empty: this node's own in its cluster-node line."),
            start("tls-replication", new Choice(TlsDirectives.LINKS), "no",
                    "Whether replication uses TLS; optional takes both."),
            start("cluster-node", new Member(), "",
                    "A member: id, host, port, cluster-port, raft-port. A line for each, the same on all nodes."),
            start("cluster-members", new Words(), "",
                    "All members by the names of their hosts, the same line on all nodes."),
            start("node-name", new Text(), "", "Which of cluster-members this node is; empty: the name of the host."),
            start("join", new Words(), "",
                    "Any nodes of the cluster that this one is to become a member of, as host:port."),
            start("groups", new Whole(1, 64), "1",
                    "Raft groups that share the hash slots, at the first start. Later: balsa cluster groups."),
            start("zone", new Text(), "",
                    "What fails together with this node, such as a rack; replicas go to several. Empty: its host."),
            start("availability-zone", new Text(), "", "Valkey's name for zone; applies if zone is empty.").later(),
            live("replace-dead-after-seconds", new Whole(0, 2_592_000), "900",
                    "After so long others get a dead node's replicas, where not all have every group; 0: never."),
            live("move-bytes-per-second-max", new Bytes(64 << 10, 1L << 40), Long.toString(50 * MIB),
                    "How fast a group sends slots to another at most."),
            live("balance-after-seconds", new Whole(0, 2_592_000), "600",
                    "Replicas and slots move when load is uneven for so long, leaders after a tenth; 0: never."),
            start("election-timeout-millis", new Whole(50, 60_000), "350",
                    "How long a follower waits for its leader before it wants another."),
            start("election-spread-millis", new Whole(10, 60_000), "150",
                    "A random part of this comes on top, so that not all begin at once."),
            // A leader that is not the preferred one hands over after so long; 0 = never.
            live("spread-leaders-after-millis", new Whole(0, 86_400_000), "10000",
                    "After so long a leader hands over to the node preferred for its group; 0: never."),
            start("batch-max-bytes", new Bytes(1024, 256 * MIB), Long.toString(MIB),
                    "Commands are collected into one entry of the log up to this size."),
            start("batch-max-commands", new Whole(1, 65_536), "4096",
                    "Commands are collected into one entry of the log up to this number."),
            start("command-max-bytes", new Bytes(MIB, Integer.MAX_VALUE), Long.toString(512 * MIB),
                    "The longest command that writes; an eighth of the heap is a limit, too."),
            start("waiting-max-bytes", new Bytes(MIB, 16 * GIB), Long.toString(256 * MIB),
                    "Writes that may wait for the log, for each group."),
            start("blocked-clients-max", new Whole(1, 1_000_000), "100000",
                    "Clients that may wait in blocking commands, for each group."),
            start("apply-queue-max-bytes", new Bytes(MIB, 16 * GIB), Long.toString(64 * MIB),
                    "Committed entries that may wait to be executed, for each group."),
            start("entries-in-flight-max", new Whole(1, 4096), "2",
                    "Entries that are on their way through the log at once."),
            start("log-memory-max-bytes", new Bytes(MIB, 16 * GIB), Long.toString(64 * MIB),
                    "How much of the log's end is kept in memory for followers."),
            live("feed-max-bytes", SIZE, "0",
                    "Changes that each group keeps in the heap for XREAD of its feed; 0: there is no feed. The same on "
                    + "all nodes."),
            live("repl-backlog-size", new Bytes(1, Long.MAX_VALUE), "1048576",
                    "Changes kept for a redis-server that follows this node and was away; a quarter of the heap is a "
                    + "limit, too."),
            live("repl-backlog-ttl", new Whole(0, Long.MAX_VALUE), "3600",
                    "Seconds that they are kept at most when nobody is left that follows; 0: no limit."),
            live("repl-timeout", new Whole(1, Integer.MAX_VALUE), "60",
                    "A redis-server that follows this node is cut after so many seconds without a word."),
            live("repl-dialect", new Choice(List.of("auto", "redis-7.0", "redis-7.4", "redis-8.8")), "auto",
                    "What a Redis that follows this node can read. Redis does not state its version, so auto assumes"
                            + " redis-7.0 for Redis 7 and redis-7.4 for Redis 8."),
            live("repl-ping-replica-period", new Whole(1, Integer.MAX_VALUE), "10",
                    "Seconds between the signs of life that it gets."));

    private static final List<Directive> WATCHING = List.of(
            live("shutdown-timeout", new Whole(0, Integer.MAX_VALUE), "10", "Seconds that a clean stop may take."),
            live("loglevel", new Choice(List.of("debug", "verbose", "notice", "warning", "nothing")), "notice",
                    "What the log tells."),
            start("logfile", new Text(), "", "File of the log; empty: standard output."),
            start("pidfile", new Text(), "", "File with the number of the process, as long as it runs."),
            start("supervised", new Choice(List.of("no", "systemd", "upstart", "auto")), "no",
                    "systemd is told when clients are served whenever it asks to be, whatever stands here."),
            live("slowlog-log-slower-than", new Whole(-1, Long.MAX_VALUE), "10000",
                    "Microseconds of execution from which SLOWLOG has a command; -1: none."),
            live("slow-request-millis", new Whole(0, Integer.MAX_VALUE), "10",
                    "Milliseconds between arrival and reply from which BALSA SLOW has a request; 0: none."),
            start("trace-endpoint", new WebAddress(), "",
                    "A collector of OpenTelemetry that gets these requests as traces, like http://127.0.0.1:4318."),
            live("metrics-prefixes", new Whole(0, 1_000), "0",
                    "How many beginnings of keys' names Prometheus gets, those with most memory; each is a series."),
            live("latency-monitor-threshold", MANY, "0",
                    "Milliseconds from which LATENCY has an event; 0: none."),
            live("latency-tracking", new Flag(), "yes", "Whether INFO has the times that commands take."),
            live("latency-tracking-info-percentiles", new Percentiles(), "50 99 99.9",
                    "Percentiles of these times that INFO shows."),
            live("slowlog-max-len", COUNT, "128", "Commands that SLOWLOG keeps."),
            start("enable-debug-command", new Choice(List.of("no", "yes", "local")), "no",
                    "Who may use DEBUG: nobody, everybody, or clients on this machine."));

    /** Rows under a heading for people. */
    record Section(String title, List<Directive> rows) {}

    /** Every row once, in the order of {@link #all}. */
    static final List<Section> SECTIONS = List.of(
            new Section("Ports and addresses", PORTS),
            new Section("Users and clients", CLIENTS),
            new Section("Data", DATA),
            new Section("Forms of values", FORMS),
            new Section("Scripts", SCRIPTS),
            new Section("Files", FILES),
            new Section("Backups", BACKUPS),
            new Section("Replication", REPLICATION),
            new Section("Logs and figures", WATCHING),
            new Section("Connections", ConnectionDirectives.ALL),
            new Section("TLS", TlsDirectives.ALL),
            new Section("Redis' directives of which other values are refused", RedisDirectives.ONE_MEANING),
            new Section("Redis' directives that are always so", RedisDirectives.ALWAYS),
            new Section("Redis' directives without effect", RedisDirectives.NO_EFFECT),
            new Section("Directives of other versions and of Valkey without effect", RedisDirectives.OF_OTHERS),
            new Section("Redis' hidden directives without effect", RedisDirectives.HIDDEN));

    static final DirectiveTable TABLE = new DirectiveTable(
            SECTIONS.stream().flatMap(section -> section.rows().stream()).toList(), RedisDirectives.ALIASES,
            RedisDirectives.HIDDEN.stream().map(Directive::name).collect(Collectors.toSet()));

    private Directives() {}

    /** The row of a directive, by its name or one of Redis' older names, in lower case; null if there is none. */
    public static @Nullable Directive find(String name) {
        return TABLE.find(name);
    }

    /** Every row, in the table's order. */
    public static Collection<Directive> all() {
        return TABLE.all();
    }
}
