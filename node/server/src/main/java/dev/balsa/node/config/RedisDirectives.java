package dev.balsa.node.config;

import static dev.balsa.proxy.config.Directive.always;
import static dev.balsa.proxy.config.Directive.none;
import static dev.balsa.proxy.config.Directive.only;

import dev.balsa.proxy.config.Directive;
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
 * Directives of redis.conf that Balsa does not act on. Where who relies on one would lose something by it, such a line
 * is refused with the way out; all others are accepted with a warning. CONFIG GET shows them, because clients and tools
 * ask for them. Immutable.
 */
final class RedisDirectives {
    private static final String LOG = "the replicated log and its snapshots keep the data";
    private static final String RAFT = "replication is Raft";
    private static final String OWN_STRUCTURES = "Balsa's data structures are its own";
    private static final String LAZY = "freeing is always lazy";
    private static final String MEMBERS = "clients are told the addresses of cluster-node and cluster-members lines";
    private static final String FRAGMENTS = "the arena does not fragment across pages";
    private static final String TITLE = "a Java process keeps its title";
    private static final String HOUSEKEEPING = "housekeeping runs when there is something to do";
    private static final String JVM_FILES = "the JVM writes hs_err files";
    private static final String OUTPUT = "logs go to standard output or logfile";
    private static final String SYSTEM = "set it in systemd or the container";
    private static final String OUTGOING = "the system chooses it";
    private static final String SAVED = "a stop loses nothing, with or without a dump";
    private static final String TRUST = "nodes trust each other by cluster-secret, the same on all of them";
    private static final String ARRAYS = "arrays are not supported";
    private static final String SLOTS = "balsa cluster moves slots";
    private static final String SLOW = "slowlog-log-slower-than and slowlog-max-len configure the slow log";
    private static final String IDMP = "XCFGSET sets it for each stream";
    private static final String TRANSPORT = "connections use plain TCP";
    private static final String SHARDS = "each group answers for itself";
    private static final String LOOPS = "an event loop takes what comes, as much as there is";

    private static final Kind COUNT = new Whole(0, Integer.MAX_VALUE);
    private static final Kind ANY_INTEGER = new Whole(Integer.MIN_VALUE, Integer.MAX_VALUE);
    private static final Kind LARGE = new Whole(0, Long.MAX_VALUE);
    private static final Kind PORT = new Whole(0, 65_535);
    private static final Kind SIGNAL = new Choices(List.of("default", "save", "nosave", "now", "force"));
    private static final Kind WHO = new Choice(List.of("no", "yes", "local"));

    /** Names of other versions, and of Valkey, that mean the same. */
    static final Map<String, String> ALIASES = Map.ofEntries(
            Map.entry("slaveof", "replicaof"),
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

    /** Only one value is true here, and another one may not be passed over. */
    static final List<Directive> ONE_MEANING = List.of(
            only("cluster-enabled", "no",
                    "each node would keep data of its own: write cluster-members HOST1,HOST2,HOST3 instead, the same "
                            + "line on all nodes"),
            only("replicaof", new Only("", List.of("no one"),
                    "it would take writes of its own: replication is Raft, so write cluster-members HOST1,HOST2,HOST3 "
                            + "instead, the same line on all nodes")),
            only("rename-command", "", "commands keep their names, and an ACL rule keeps clients from them"),
            only("loadmodule", "", "native modules cannot run in a Java process: remove the line if nobody uses it"),
            only("sentinel", "", "a cluster chooses its leaders itself: start it as a server, without this"));

    /** What it does is one of the values, and whoever asks for another one loses nothing. */
    static final List<Directive> ALWAYS = List.of(
            always("appendonly", new Flag(), "yes", "the replicated log is always on; appendfsync says when it is on "
                    + "the disk"),
            always("daemonize", new Flag(), "no", "it stays in the foreground: use systemd, a container, or your "
                    + "shell's &").fixed(),
            always("masterauth", new Text(), "", TRUST),
            always("masteruser", new Text(), "", TRUST));

    /** Accepted, without effect. */
    static final List<Directive> NO_EFFECT = List.of(
            none("appendfilename", new Text(), "appendonly.aof", LOG).fixed(),
            none("appenddirname", new Text(), "appendonlydir", LOG).fixed(),
            none("no-appendfsync-on-rewrite", new Flag(), "no", "a snapshot never holds up an fsync"),
            none("auto-aof-rewrite-percentage", COUNT, "100", "see snapshot-log-bytes"),
            none("auto-aof-rewrite-min-size", new Bytes(0, Long.MAX_VALUE), "67108864", "see snapshot-log-bytes"),
            none("aof-load-truncated", new Flag(), "yes",
                    "a torn end of the log was never acknowledged and is cut off"),
            none("aof-use-rdb-preamble", new Flag(), "yes", LOG),
            none("aof-timestamp-enabled", new Flag(), "no", "every log entry carries its time"),
            none("aof-rewrite-incremental-fsync", new Flag(), "yes", LOG),
            none("rdb-save-incremental-fsync", new Flag(), "yes", "snapshots are written in the background"),
            none("stop-writes-on-bgsave-error", new Flag(), "yes", "the log keeps every write without a snapshot"),
            none("rdbchecksum", new Flag(), "yes", "snapshots always carry a checksum").fixed(),
            none("rdb-del-sync-files", new Flag(), "no", RAFT),
            none("sanitize-dump-payload", new Choice(List.of("no", "yes", "clients")), "no",
                    "what RESTORE is given is always checked"),
            none("always-show-logo", new Flag(), "no", "there is no logo to show").fixed(),
            none("set-proc-title", new Flag(), "yes", TITLE).fixed(),
            none("proc-title-template", new Text(), "{title} {listen-addr} {server-mode}", TITLE),
            none("locale-collate", new Text(), "", "SORT ALPHA compares bytes, alike on every replica"),
            none("syslog-enabled", new Flag(), "no", OUTPUT).fixed(),
            none("syslog-ident", new Text(), "redis", OUTPUT).fixed(),
            none("syslog-facility", new Choice(List.of("user", "local0", "local1", "local2", "local3", "local4",
                    "local5", "local6", "local7")), "local0", OUTPUT).fixed(),
            none("crash-log-enabled", new Flag(), "yes", JVM_FILES),
            none("crash-memcheck-enabled", new Flag(), "yes", JVM_FILES),
            none("ignore-warnings", new Text(), "", "there is no warning that keeps it from starting"),
            none("shutdown-on-sigint", SIGNAL, "default", SAVED),
            none("shutdown-on-sigterm", SIGNAL, "default", SAVED),
            none("enable-module-command", WHO, "no", "there are no modules").fixed(),
            none("enable-protected-configs", WHO, "no", "dir and dbfilename count at the start").fixed(),
            none("io-threads-do-reads", new Flag(), "no", "every event loop reads and writes").fixed(),
            none("server_cpulist", new Text(), "", SYSTEM).fixed(),
            none("bio_cpulist", new Text(), "", SYSTEM).fixed(),
            none("aof_rewrite_cpulist", new Text(), "", SYSTEM).fixed(),
            none("bgsave_cpulist", new Text(), "", SYSTEM).fixed(),
            none("hz", COUNT, "10", HOUSEKEEPING),
            none("dynamic-hz", new Flag(), "yes", HOUSEKEEPING),
            none("active-expire-effort", new Whole(1, 10), "1", "keys are removed in the order of their deadlines"),
            none("activerehashing", new Flag(), "yes", OWN_STRUCTURES),
            none("activedefrag", new Flag(), "no", FRAGMENTS),
            none("active-defrag-cycle-min", new Whole(1, 99), "1", FRAGMENTS),
            none("active-defrag-cycle-max", new Whole(1, 99), "25", FRAGMENTS),
            none("active-defrag-threshold-lower", new Whole(0, 1000), "10", FRAGMENTS),
            none("active-defrag-threshold-upper", new Whole(0, 1000), "100", FRAGMENTS),
            none("active-defrag-ignore-bytes", new Bytes(1, Long.MAX_VALUE), "104857600", FRAGMENTS),
            none("active-defrag-max-scan-fields", new Whole(1, Long.MAX_VALUE), "1000", FRAGMENTS),
            none("jemalloc-bg-thread", new Flag(), "yes", "memory is not jemalloc's"),
            none("disable-thp", new Flag(), "yes", "nothing forks").fixed(),
            none("oom-score-adj", new Choice(List.of("no", "yes", "relative", "absolute")), "no", SYSTEM),
            none("oom-score-adj-values", new Words(), "0 200 800", SYSTEM),
            none("lazyfree-lazy-eviction", new Flag(), "no", LAZY),
            none("lazyfree-lazy-expire", new Flag(), "no", LAZY),
            none("lazyfree-lazy-server-del", new Flag(), "no", LAZY),
            none("lazyfree-lazy-user-del", new Flag(), "no", LAZY),
            none("lazyfree-lazy-user-flush", new Flag(), "no", LAZY),
            none("bind-source-addr", new Text(), "", OUTGOING),
            none("socket-mark-id", new Whole(0, (1L << 32) - 1), "0", OUTGOING).fixed(),
            none("replica-lazy-flush", new Flag(), "no", RAFT),
            none("replica-serve-stale-data", new Flag(), "yes", RAFT + ": no replica answers with stale data"),
            none("replica-read-only", new Flag(), "yes", RAFT),
            none("replica-priority", COUNT, "100", RAFT),
            none("replica-announced", new Flag(), "yes", RAFT),
            none("replica-announce-ip", new Text(), "", MEMBERS),
            none("replica-announce-port", PORT, "0", MEMBERS),
            none("replica-ignore-maxmemory", new Flag(), "yes", "all replicas evict the same keys"),
            none("replica-ignore-disk-write-errors", new Flag(), "no", "a node that cannot write leaves it to others"),
            none("propagation-error-behavior", new Choice(List.of("ignore", "panic", "panic-on-replicas")), "ignore",
                    "every replica comes to the same result"),
            none("repl-diskless-sync", new Flag(), "yes", RAFT),
            none("repl-diskless-sync-delay", COUNT, "5", RAFT),
            none("repl-diskless-sync-max-replicas", COUNT, "0", RAFT),
            none("repl-diskless-load", new Choice(List.of("disabled", "on-empty-db", "swapdb")), "disabled", RAFT),
            none("repl-disable-tcp-nodelay", new Flag(), "no", RAFT),
            none("min-replicas-to-write", COUNT, "0", "a majority is always required"),
            none("min-replicas-max-lag", COUNT, "10", "a majority is always required"),
            none("cluster-node-timeout", LARGE, "15000", "see election-timeout-millis"),
            none("cluster-config-file", new Text(), "nodes.conf", "members stand in cluster-node lines").fixed(),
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
            none("cluster-preferred-endpoint-type", new Choice(List.of("ip", "hostname", "unknown-endpoint")), "ip",
                    MEMBERS),
            none("maxmemory-eviction-tenacity", new Whole(0, 100), "10",
                    "at most 64 keys are evicted ahead of one write"),
            none("list-compress-depth", COUNT, "0", OWN_STRUCTURES));

    /** Of versions before and after 7.2, and of Valkey. */
    static final List<Directive> OF_OTHERS = List.of(
            none("list-max-ziplist-entries", COUNT, "512", "see list-max-listpack-size"),
            none("list-max-ziplist-value", new Bytes(0, Long.MAX_VALUE), "64", "see list-max-listpack-size"),
            none("lua-replicate-commands", new Flag(), "yes", "the log has what a script did"),
            none("gopher-enabled", new Flag(), "no", "nobody speaks Gopher to it"),
            none("hide-user-data-from-log", new Flag(), "yes", "the log has no data of users"),
            none("dual-channel-replication-enabled", new Flag(), "no", RAFT),
            none("extended-redis-compatibility", new Flag(), "no", "it calls itself Redis always"),
            none("cluster-blacklist-ttl", LARGE, "60", RAFT),
            none("cluster-slot-stats-enabled", new Flag(), "no", "there are no figures of slots"),
            none("cluster-announce-client-ipv4", new Text(), "", MEMBERS),
            none("cluster-announce-client-ipv6", new Text(), "", MEMBERS),
            none("events-per-io-thread", COUNT, "2", LOOPS).fixed(),
            none("prefetch-batch-max-size", COUNT, "16", LOOPS),
            none("max-new-connections-per-cycle", COUNT, "10", LOOPS),
            none("max-new-tls-connections-per-cycle", COUNT, "1", LOOPS),

            // Redis 8.8 and Valkey 9.1.
            none("array-slice-size", new Text(), "4096", ARRAYS),
            none("array-sparse-kmax", new Text(), "10", ARRAYS),
            none("array-sparse-kmin", new Text(), "5", ARRAYS),
            none("aof-load-corrupt-tail-max-size", new Text(), "0", LOG),
            none("cluster-compatibility-sample-ratio", new Text(), "0", SHARDS),
            none("cluster-slot-migration-handoff-max-lag-bytes", new Text(), "1048576", SLOTS),
            none("cluster-slot-migration-write-pause-timeout", new Text(), "10000", SLOTS),
            none("key-memory-histograms", new Text(), "no", "BALSA KEYS shows the sizes of keys"),
            none("lookahead", new Text(), "16", LOOPS),
            none("replica-full-sync-buffer-limit", new Text(), "0", RAFT),
            none("slowlog-entry-max-argc", new Text(), "32", SLOW),
            none("slowlog-entry-max-string-len", new Text(), "128", SLOW),
            none("stream-idmp-duration", new Text(), "100", IDMP),
            none("stream-idmp-maxsize", new Text(), "100", IDMP),
            none("vset-force-single-threaded-execution", new Text(), "no", "vector sets are not supported"),
            none("active-defrag-cycle-us", new Text(), "500", FRAGMENTS),
            none("cluster-announce-client-port", new Text(), "0", MEMBERS),
            none("cluster-announce-client-tls-port", new Text(), "0", MEMBERS),
            none("cluster-config-save-behavior", new Text(), "sync", RAFT),
            none("cluster-databases", new Text(), "1", "databases applies to clusters, too"),
            none("cluster-manual-failover-timeout", new Text(), "5000", RAFT),
            none("cluster-slot-migration-log-max-len", new Text(), "1000", SLOTS),
            none("commandlog-execution-slower-than", new Text(), "10000", SLOW),
            none("commandlog-large-reply-max-len", new Text(), "128", SLOW),
            none("commandlog-large-request-max-len", new Text(), "128", SLOW),
            none("commandlog-reply-larger-than", new Text(), "1048576", SLOW),
            none("commandlog-request-larger-than", new Text(), "1048576", SLOW),
            none("commandlog-slow-execution-max-len", new Text(), "128", SLOW),
            none("hash-seed", new Text(), "", OWN_STRUCTURES),
            none("import-mode", new Text(), "no", "use balsa migrate"),
            none("log-format", new Text(), "legacy", OUTPUT),
            none("log-timestamp-format", new Text(), "legacy", OUTPUT),
            none("mptcp", new Text(), "no", TRANSPORT),
            none("repl-mptcp", new Text(), "no", TRANSPORT),
            none("rdb-version-check", new Text(), "strict", "files are refused by type, not by version"),
            none("rdma-bind", new Words(), "", TRANSPORT),
            none("rdma-completion-vector", new Text(), "-1", TRANSPORT),
            none("rdma-port", new Text(), "0", TRANSPORT),
            none("rdma-rx-size", new Text(), "1048576", TRANSPORT),
            none("slot-migration-max-failover-repl-bytes", new Text(), "0", SLOTS),
            none("tls-auto-reload-interval", new Text(), "0", "CONFIG SET of a file name reloads certificates"),
            none("tls-auth-clients-user", new Kind.Only("off", List.of(), "clients log in with AUTH or HELLO"), "off",
                    "a certificate selects no user"));

    /** Of developers of Redis: CONFIG GET shows them to those who name them. */
    static final List<Directive> HIDDEN = List.of(
            none("aof-disable-auto-gc", new Flag(), "no", LOG),
            none("cluster-ping-interval", LARGE, "0", RAFT),
            none("key-load-delay", ANY_INTEGER, "0", "loading is never slowed down"),
            none("loading-process-events-interval-bytes", COUNT, "2097152", "clients are answered while data is read"),
            none("rdb-key-save-delay", ANY_INTEGER, "0", "saving is never slowed down"),
            none("use-exit-on-panic", new Flag(), "no", JVM_FILES),
            none("watchdog-period", COUNT, "0", "SLOWLOG and LATENCY show what is slow"));

    private RedisDirectives() {}
}
