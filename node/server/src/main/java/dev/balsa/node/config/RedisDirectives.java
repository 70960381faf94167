package dev.balsa.node.config;

import static dev.balsa.proxy.config.Directive.always;
import static dev.balsa.proxy.config.Directive.none;
import static dev.balsa.proxy.config.Directive.only;
import static dev.balsa.proxy.config.Harmless.inert;
import static dev.balsa.proxy.config.Harmless.safer;
import static dev.balsa.proxy.config.Harmless.tuning;

import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Harmless;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Kind.Bytes;
import dev.balsa.proxy.config.Kind.Choice;
import dev.balsa.proxy.config.Kind.Choices;
import dev.balsa.proxy.config.Kind.Flag;
import dev.balsa.proxy.config.Kind.Only;
import dev.balsa.proxy.config.Kind.Text;
import dev.balsa.proxy.config.Kind.Whole;
import dev.balsa.proxy.config.Kind.Words;
import java.util.List;
import java.util.Map;

/**
 * The directives of redis.conf that Balsa does not implement. A value is accepted, with a warning, only if its row
 * states why ignoring it is {@link Harmless}; any other is rejected with advice. CONFIG GET shows them, because clients
 * and tools query them. Immutable.
 */
final class RedisDirectives {
    private static final String FILTER_DEFAULTS =
            "the defaults of filters are fixed; create a filter with BF.RESERVE or CF.RESERVE instead";
    private static final String SERIES_DEFAULTS =
            "the defaults of time series are fixed; give the option to TS.CREATE or TS.ADD instead";
    private static final Harmless LOG = safer("the Raft log and its snapshots replace the AOF");
    private static final Harmless RAFT = inert("Raft handles replication and failover");
    private static final Harmless PSYNC = tuning("Redis replicas are served in one fixed way");
    private static final Harmless OWN_STRUCTURES = tuning("Balsa uses its own data structures");
    private static final Harmless LAZY = tuning("memory is always freed lazily");
    private static final Harmless MEMBERS = inert("clients receive the addresses from cluster-node or cluster-members");
    private static final Harmless FRAGMENTS =
            tuning("compaction starts when it can release a tenth of the memory, and runs in short steps");
    private static final Harmless TITLE = tuning("a Java process cannot change its title");
    private static final Harmless HOUSEKEEPING = tuning("background tasks run on demand");
    private static final Harmless JVM_FILES = tuning("the JVM handles crashes and writes hs_err files");
    private static final Harmless OUTPUT = tuning("logs go to standard output or logfile, in a fixed format");
    private static final Harmless SYSTEM = tuning("configure this in systemd or the container runtime");
    private static final Harmless OUTGOING = safer("outgoing connections use the operating system's defaults");
    private static final String ROUTES =
            "outgoing connections would take another route; configure it in the operating system";
    private static final Harmless SAVED = safer("a shutdown loses no data, with or without a dump");
    private static final Harmless TRUST =
            inert("nodes authenticate each other with cluster-secret, which must be the same on all");
    private static final Harmless SLOTS = inert("Balsa has its own slot migration: see 'balsa cluster move'");
    private static final Harmless SLOW = safer("SLOWLOG shows at most 32 arguments of 128 bytes");
    private static final String SLOW_SHOWS_MORE =
            "SLOWLOG would show more than that; restrict it with an ACL rule instead";
    private static final Harmless IDMP = safer("the defaults of idempotent producers are fixed")
            .onlyFor("100", "XADD would recognize other duplicates; use XCFGSET to set this for each stream");
    private static final Harmless TRANSPORT = tuning("RDMA and Multipath TCP are not supported");
    private static final Harmless SHARDS = inert("each group serves its slots independently of the others");
    private static final Harmless LOOPS = tuning("each event loop processes all available work, without a batch limit");

    private static final Kind COUNT = new Whole(0, Integer.MAX_VALUE);
    private static final Kind ANY_INTEGER = new Whole(Integer.MIN_VALUE, Integer.MAX_VALUE);
    private static final Kind LARGE = new Whole(0, Long.MAX_VALUE);
    private static final Kind PORT = new Whole(0, 65_535);
    private static final Kind SIGNAL = new Choices(List.of("default", "save", "nosave", "now", "force"));
    private static final Kind WHO = new Choice(List.of("no", "yes", "local"));

    /** Equivalent names from other Redis versions and from Valkey. */
    static final Map<String, String> ALIASES = Map.ofEntries(
            Map.entry("slaveof", "replicaof"),
            Map.entry("commandlog-execution-slower-than", "slowlog-log-slower-than"),
            Map.entry("commandlog-slow-execution-max-len", "slowlog-max-len"),
            Map.entry("hash-max-ziplist-entries", "hash-max-listpack-entries"),
            Map.entry("hash-max-ziplist-value", "hash-max-listpack-value"),
            Map.entry("zset-max-ziplist-entries", "zset-max-listpack-entries"),
            Map.entry("zset-max-ziplist-value", "zset-max-listpack-value"),
            Map.entry("list-max-ziplist-size", "list-max-listpack-size"),
            Map.entry("slave-read-only", "replica-read-only"),
            Map.entry("slave-serve-stale-data", "replica-serve-stale-data"),
            Map.entry("slave-priority", "replica-priority"),
            Map.entry("slave-lazy-flush", "replica-lazy-flush"),
            Map.entry("slave-announce-ip", "replica-announce-ip"),
            Map.entry("slave-announce-port", "replica-announce-port"),
            Map.entry("slave-ignore-maxmemory", "replica-ignore-maxmemory"),
            Map.entry("repl-ping-slave-period", "repl-ping-replica-period"),
            Map.entry("min-slaves-to-write", "min-replicas-to-write"),
            Map.entry("min-slaves-max-lag", "min-replicas-max-lag"),
            Map.entry("cluster-slave-no-failover", "cluster-replica-no-failover"),
            Map.entry("cluster-slave-validity-factor", "cluster-replica-validity-factor"),
            Map.entry("lua-time-limit", "busy-reply-threshold"),
            Map.entry("primaryauth", "masterauth"),
            Map.entry("primaryuser", "masteruser"),
            Map.entry("server-cpulist", "server_cpulist"),
            Map.entry("bio-cpulist", "bio_cpulist"),
            Map.entry("aof-rewrite-cpulist", "aof_rewrite_cpulist"),
            Map.entry("bgsave-cpulist", "bgsave_cpulist"));

    /** Directives that support only one value, and for which ignoring another value would be unsafe. */
    static final List<Directive> ONE_MEANING = List.of(
            only(
                    "cluster-enabled",
                    "no",
                    "the nodes would run as independent servers; to form a cluster, set cluster-members"
                            + " HOST1,HOST2,HOST3 on all nodes"),
            only(
                    "replicaof",
                    new Only(
                            "",
                            List.of("no one"),
                            "the server would accept writes instead of replicating; to replicate with Raft, set"
                                    + " cluster-members HOST1,HOST2,HOST3 on all nodes")),
            only("rename-command", "", "commands cannot be renamed; restrict them with an ACL rule instead"),
            only(
                    "loadmodule",
                    "",
                    "native modules cannot run in a Java process; JSON and the Bloom module are built in, so"
                            + " remove the line if no client uses another module"),
            only("bf-error-rate", "0.01", FILTER_DEFAULTS),
            only("bf-expansion-factor", "2", FILTER_DEFAULTS),
            only("bf-initial-size", "100", FILTER_DEFAULTS),
            only("cf-bucket-size", "2", FILTER_DEFAULTS),
            only("cf-expansion-factor", "1", FILTER_DEFAULTS),
            only("cf-initial-size", "1024", FILTER_DEFAULTS),
            only("cf-max-expansions", "32", FILTER_DEFAULTS),
            only("cf-max-iterations", "20", FILTER_DEFAULTS),
            only("ts-chunk-size-bytes", "4096", SERIES_DEFAULTS),
            only("ts-compaction-policy", "", "rules are not created automatically; use TS.CREATERULE instead"),
            only("ts-duplicate-policy", "block", SERIES_DEFAULTS),
            only("ts-encoding", "compressed", SERIES_DEFAULTS),
            only("ts-ignore-max-time-diff", "0", SERIES_DEFAULTS),
            only("ts-ignore-max-val-diff", "0", SERIES_DEFAULTS),
            only("ts-retention-policy", "0", SERIES_DEFAULTS),
            only(
                    "sentinel",
                    "",
                    "a cluster elects its own leaders and needs no Sentinel; start a server without this option"));

    /** Directives that always behave as one of their values, and for which ignoring another value is harmless. */
    static final List<Directive> ALWAYS = List.of(
            always("appendonly", new Flag(), "yes", safer("the Raft log is always enabled")),
            always(
                    "appendfsync",
                    new Choice(List.of("always", "everysec", "no")),
                    "always",
                    safer("every write is synced to disk before its reply")),
            always(
                            "daemonize",
                            new Flag(),
                            "no",
                            tuning(
                                    "the server always runs in the foreground; use systemd, a container or the shell's &"))
                    .fixed(),
            always("masterauth", new Text(), "", TRUST),
            always("masteruser", new Text(), "", TRUST));

    /** Accepted, without effect. */
    static final List<Directive> NO_EFFECT = List.of(
            none("appendfilename", new Text(), "appendonly.aof", LOG).fixed(),
            none("appenddirname", new Text(), "appendonlydir", LOG).fixed(),
            none(
                    "no-appendfsync-on-rewrite",
                    new Flag(),
                    "no",
                    safer("a snapshot never blocks an fsync of the Raft log")),
            none("auto-aof-rewrite-percentage", COUNT, "100", tuning("use snapshot-log-bytes instead")),
            none(
                    "auto-aof-rewrite-min-size",
                    new Bytes(0, Long.MAX_VALUE),
                    "67108864",
                    tuning("use snapshot-log-bytes instead")),
            none(
                    "aof-load-truncated",
                    new Flag(),
                    "yes",
                    safer("a torn write at the end of the log was never acknowledged and is always truncated")),
            none("aof-use-rdb-preamble", new Flag(), "yes", LOG),
            none("aof-timestamp-enabled", new Flag(), "no", safer("every Raft log entry has a timestamp")),
            none("aof-rewrite-incremental-fsync", new Flag(), "yes", LOG),
            none("rdb-save-incremental-fsync", new Flag(), "yes", tuning("snapshots are written in the background")),
            none(
                    "stop-writes-on-bgsave-error",
                    new Flag(),
                    "yes",
                    safer("the Raft log keeps writes durable even if a dump fails")),
            none("rdbchecksum", new Flag(), "yes", safer("snapshots always carry a checksum"))
                    .fixed(),
            none(
                    "rdb-del-sync-files",
                    new Flag(),
                    "no",
                    LOG.onlyFor(
                            "no", "Balsa always keeps its data on disk; use an encrypted volume, and remove the line")),
            none(
                    "sanitize-dump-payload",
                    new Choice(List.of("no", "yes", "clients")),
                    "no",
                    safer("RESTORE payloads are always validated")),
            none("always-show-logo", new Flag(), "no", tuning("Balsa prints no logo"))
                    .fixed(),
            none("set-proc-title", new Flag(), "yes", TITLE).fixed(),
            none("proc-title-template", new Text(), "{title} {listen-addr} {server-mode}", TITLE),
            none(
                    "locale-collate",
                    new Text(),
                    "",
                    safer("SORT ALPHA compares bytes")
                            .onlyFor(
                                    "an empty value, C or POSIX",
                                    value -> value.matches("|C|C\\..*|POSIX"),
                                    "every replica must compute the same order, so text is compared by bytes; sort in the application")),
            none("syslog-enabled", new Flag(), "no", OUTPUT).fixed(),
            none("syslog-ident", new Text(), "redis", OUTPUT).fixed(),
            none(
                            "syslog-facility",
                            new Choice(List.of(
                                    "user", "local0", "local1", "local2", "local3", "local4", "local5", "local6",
                                    "local7")),
                            "local0",
                            OUTPUT)
                    .fixed(),
            none("crash-log-enabled", new Flag(), "yes", JVM_FILES),
            none("crash-memcheck-enabled", new Flag(), "yes", JVM_FILES),
            none("ignore-warnings", new Text(), "", tuning("no warning prevents startup")),
            none("shutdown-on-sigint", SIGNAL, "default", SAVED),
            none("shutdown-on-sigterm", SIGNAL, "default", SAVED),
            none("enable-module-command", WHO, "no", safer("modules are not supported"))
                    .fixed(),
            none("enable-protected-configs", WHO, "no", safer("dir and dbfilename can be set only at startup"))
                    .fixed(),
            none("io-threads-do-reads", new Flag(), "no", tuning("every event loop handles both reads and writes"))
                    .fixed(),
            none("server_cpulist", new Text(), "", SYSTEM).fixed(),
            none("bio_cpulist", new Text(), "", SYSTEM).fixed(),
            none("aof_rewrite_cpulist", new Text(), "", SYSTEM).fixed(),
            none("bgsave_cpulist", new Text(), "", SYSTEM).fixed(),
            none("hz", COUNT, "10", HOUSEKEEPING),
            none("dynamic-hz", new Flag(), "yes", HOUSEKEEPING),
            none(
                    "active-expire-effort",
                    new Whole(1, 10),
                    "1",
                    tuning("expired keys are removed in order of expiry time, without sampling")),
            none("activerehashing", new Flag(), "yes", OWN_STRUCTURES),
            none("active-defrag-cycle-min", new Whole(1, 99), "1", FRAGMENTS),
            none("active-defrag-cycle-max", new Whole(1, 99), "25", FRAGMENTS),
            none("active-defrag-threshold-lower", new Whole(0, 1000), "10", FRAGMENTS),
            none("active-defrag-threshold-upper", new Whole(0, 1000), "100", FRAGMENTS),
            none("active-defrag-ignore-bytes", new Bytes(1, Long.MAX_VALUE), "104857600", FRAGMENTS),
            none("active-defrag-max-scan-fields", new Whole(1, Long.MAX_VALUE), "1000", FRAGMENTS),
            none("jemalloc-bg-thread", new Flag(), "yes", tuning("Balsa does not use jemalloc")),
            none("disable-thp", new Flag(), "yes", tuning("Balsa does not fork to save data"))
                    .fixed(),
            none("oom-score-adj", new Choice(List.of("no", "yes", "relative", "absolute")), "no", SYSTEM),
            none("oom-score-adj-values", new Words(), "0 200 800", SYSTEM),
            none("lazyfree-lazy-eviction", new Flag(), "no", LAZY),
            none("lazyfree-lazy-expire", new Flag(), "no", LAZY),
            none("lazyfree-lazy-server-del", new Flag(), "no", LAZY),
            none("lazyfree-lazy-user-del", new Flag(), "no", LAZY),
            none("lazyfree-lazy-user-flush", new Flag(), "no", LAZY),
            none("bind-source-addr", new Text(), "", OUTGOING.onlyFor("", ROUTES)),
            none("socket-mark-id", new Whole(0, (1L << 32) - 1), "0", OUTGOING.onlyFor("0", ROUTES))
                    .fixed(),
            none("replica-lazy-flush", new Flag(), "no", RAFT),
            none("replica-serve-stale-data", new Flag(), "yes", safer("no replica serves stale data")),
            none("replica-read-only", new Flag(), "yes", RAFT),
            none("replica-priority", COUNT, "100", RAFT),
            none("replica-announced", new Flag(), "yes", RAFT),
            none("replica-announce-ip", new Text(), "", MEMBERS),
            none("replica-announce-port", PORT, "0", MEMBERS),
            none("replica-ignore-maxmemory", new Flag(), "yes", safer("all replicas evict the same keys")),
            none(
                    "replica-ignore-disk-write-errors",
                    new Flag(),
                    "no",
                    safer("a node that cannot write to disk leaves the writes to the other members")),
            none(
                    "propagation-error-behavior",
                    new Choice(List.of("ignore", "panic", "panic-on-replicas")),
                    "ignore",
                    safer("every replica executes commands deterministically, with the same result")),
            none("repl-diskless-sync", new Flag(), "yes", PSYNC),
            none("repl-diskless-sync-delay", COUNT, "5", PSYNC),
            none("repl-diskless-sync-max-replicas", COUNT, "0", PSYNC),
            none("repl-diskless-load", new Choice(List.of("disabled", "on-empty-db", "swapdb")), "disabled", RAFT),
            none("repl-disable-tcp-nodelay", new Flag(), "no", PSYNC),
            none("cluster-node-timeout", LARGE, "15000", inert("use election-timeout-millis instead")),
            none("cluster-config-file", new Text(), "nodes.conf", inert("the cluster stores its own map"))
                    .fixed(),
            none("cluster-require-full-coverage", new Flag(), "yes", SHARDS),
            none("cluster-allow-reads-when-down", new Flag(), "no", SHARDS),
            none("cluster-allow-pubsubshard-when-down", new Flag(), "yes", SHARDS),
            none("cluster-allow-replica-migration", new Flag(), "yes", RAFT),
            none("cluster-migration-barrier", COUNT, "1", RAFT),
            none("cluster-replica-no-failover", new Flag(), "no", RAFT),
            none("cluster-replica-validity-factor", COUNT, "10", RAFT),
            none("cluster-link-sendbuf-limit", new Bytes(0, Long.MAX_VALUE), "0", RAFT),
            none("cluster-announce-ip", new Text(), "", MEMBERS),
            none("cluster-announce-port", PORT, "0", MEMBERS),
            none("cluster-announce-tls-port", PORT, "0", MEMBERS),
            none("cluster-announce-bus-port", PORT, "0", MEMBERS),
            none("cluster-announce-hostname", new Text(), "", MEMBERS),
            none("cluster-announce-human-nodename", new Text(), "", MEMBERS),
            none(
                    "cluster-preferred-endpoint-type",
                    new Choice(List.of("ip", "hostname", "unknown-endpoint")),
                    "ip",
                    MEMBERS),
            none(
                    "maxmemory-eviction-tenacity",
                    new Whole(0, 100),
                    "10",
                    tuning("at most 64 keys are evicted before each write")),
            none("list-compress-depth", COUNT, "0", OWN_STRUCTURES));

    /** Directives of Redis versions other than 7.2, and of Valkey. */
    static final List<Directive> OF_OTHERS = List.of(
            none("list-max-ziplist-entries", COUNT, "512", tuning("use list-max-listpack-size instead")),
            none(
                    "list-max-ziplist-value",
                    new Bytes(0, Long.MAX_VALUE),
                    "64",
                    tuning("use list-max-listpack-size instead")),
            none("lua-replicate-commands", new Flag(), "yes", safer("every replica executes the script itself")),
            none("gopher-enabled", new Flag(), "no", safer("the Gopher protocol is not supported")),
            none("hide-user-data-from-log", new Flag(), "yes", safer("the server log never contains user data")),
            none("dual-channel-replication-enabled", new Flag(), "no", PSYNC),
            none(
                    "extended-redis-compatibility",
                    new Flag(),
                    "no",
                    tuning("the server always identifies itself as Redis")),
            none("cluster-blacklist-ttl", LARGE, "60", RAFT),
            none("cluster-announce-client-ipv4", new Text(), "", MEMBERS),
            none("cluster-announce-client-ipv6", new Text(), "", MEMBERS),
            none("events-per-io-thread", COUNT, "2", LOOPS).fixed(),
            none("prefetch-batch-max-size", COUNT, "16", LOOPS),
            none("max-new-connections-per-cycle", COUNT, "10", LOOPS),
            none("max-new-tls-connections-per-cycle", COUNT, "1", LOOPS),

            // Redis 8.8 and Valkey 9.1.
            none("array-slice-size", new Text(), "4096", OWN_STRUCTURES),
            none("array-sparse-kmax", new Text(), "10", OWN_STRUCTURES),
            none("array-sparse-kmin", new Text(), "5", OWN_STRUCTURES),
            none("aof-load-corrupt-tail-max-size", new Text(), "0", LOG),
            none("cluster-compatibility-sample-ratio", new Text(), "0", SHARDS),
            none("cluster-slot-migration-handoff-max-lag-bytes", new Text(), "1048576", SLOTS),
            none("cluster-slot-migration-write-pause-timeout", new Text(), "10000", SLOTS),
            none("key-memory-histograms", new Text(), "no", tuning("BALSA KEYS shows the sizes of keys")),
            none("lookahead", new Text(), "16", LOOPS),
            none("replica-full-sync-buffer-limit", new Text(), "0", RAFT),
            none("slowlog-entry-max-argc", LARGE, "32", SLOW.onlyFrom(32, SLOW_SHOWS_MORE)),
            none(
                    "slowlog-entry-max-string-len",
                    new Bytes(0, Long.MAX_VALUE),
                    "128",
                    SLOW.onlyFrom(128, SLOW_SHOWS_MORE)),
            none("stream-idmp-duration", new Text(), "100", IDMP).fixed(),
            none("stream-idmp-maxsize", new Text(), "100", IDMP).fixed(),
            none(
                    "vset-force-single-threaded-execution",
                    new Text(),
                    "no",
                    tuning("vector commands always run on their group's thread")),
            none("active-defrag-cycle-us", new Text(), "500", FRAGMENTS),
            none("cluster-announce-client-port", new Text(), "0", MEMBERS),
            none("cluster-announce-client-tls-port", new Text(), "0", MEMBERS),
            none("cluster-config-save-behavior", new Text(), "sync", RAFT),
            none("cluster-databases", new Text(), "1", inert("the databases directive also applies to clusters")),
            none("cluster-manual-failover-timeout", new Text(), "5000", RAFT),
            none("cluster-slot-migration-log-max-len", new Text(), "1000", SLOTS),
            none("hash-seed", new Text(), "", OWN_STRUCTURES),
            none(
                            "import-mode",
                            new Flag(),
                            "no",
                            safer("keys always expire")
                                    .onlyFor(
                                            "no",
                                            "keys would expire or be evicted during the import; use 'balsa migrate' instead"))
                    .fixed(),
            none("log-format", new Text(), "legacy", OUTPUT),
            none("log-timestamp-format", new Text(), "legacy", OUTPUT),
            none("mptcp", new Text(), "no", TRANSPORT),
            none("repl-mptcp", new Text(), "no", TRANSPORT),
            none(
                    "rdb-version-check",
                    new Text(),
                    "strict",
                    safer("RDB files are rejected for unsupported data types, not for their version")),
            none("rdma-bind", new Words(), "", TRANSPORT),
            none("rdma-completion-vector", new Text(), "-1", TRANSPORT),
            none("rdma-port", new Text(), "0", TRANSPORT),
            none("rdma-rx-size", new Text(), "1048576", TRANSPORT),
            none("slot-migration-max-failover-repl-bytes", new Text(), "0", SLOTS),
            none(
                    "tls-auto-reload-interval",
                    new Text(),
                    "0",
                    safer("use tls-files-check-millis or CONFIG SET to reload certificates")));

    /** Directives for Redis developers, which CONFIG GET shows only when they are requested by name. */
    static final List<Directive> HIDDEN = List.of(
            none("aof-disable-auto-gc", new Flag(), "no", LOG),
            none("cluster-ping-interval", LARGE, "0", RAFT),
            none("key-load-delay", ANY_INTEGER, "0", tuning("Balsa has no debugging delay for loading")),
            none(
                    "loading-process-events-interval-bytes",
                    COUNT,
                    "2097152",
                    tuning("loading does not block replies to clients")),
            none("rdb-key-save-delay", ANY_INTEGER, "0", tuning("Balsa has no debugging delay for saving")),
            none("use-exit-on-panic", new Flag(), "no", JVM_FILES),
            none("watchdog-period", COUNT, "0", tuning("use SLOWLOG and LATENCY to find slow operations")));

    private RedisDirectives() {}
}
