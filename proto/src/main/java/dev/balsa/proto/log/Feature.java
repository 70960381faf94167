package dev.balsa.proto.log;

import static dev.balsa.proto.log.ClusterVersion.V2;
import static dev.balsa.proto.log.ClusterVersion.V3;
import static dev.balsa.proto.log.ClusterVersion.V4;
import static dev.balsa.proto.log.ClusterVersion.V5;

/**
 * A capability that begins at a {@link ClusterVersion}. Below that version, a logged command must behave exactly as in
 * the release of that time, errors included: older nodes apply the same entries, and a script can store any reply.
 */
public enum Feature {
    /** A long command that arrives in parts. */
    LONG_COMMANDS(V2, "split long commands"),
    /** Changes of the cluster map and spec. The client that makes the change checks the other members. */
    CLUSTER_CHANGES(V2, "change the cluster"),
    /** The effects of Redis 7.2 in the cases in which the first release differed. */
    REDIS_7_2(V2, "apply the effects of Redis 7.2"),
    FOLLOW(V2, "replicate from a Redis server"),
    SLOT_MIGRATION(V2, "move slots"),
    /** Client sessions, which make retried writes execute exactly once. */
    SESSIONS(V2, "recover writes"),
    /** Two-phase commit across groups. */
    TRANSACTIONS(V2, "run cross-group transactions"),
    /** One file that syncs the logs of all groups of a node. */
    JOURNAL(V2, "use the journal"),

    /** The commands, options, effects and formats of Redis 8.8 and Valkey 9.1. */
    REDIS_8(V3, "run the commands of Redis 8"),
    MODULE_TYPES(V3, "store JSON documents, sketches and vector sets"),
    SEARCH(V3, "search"),
    LEASES(V3, "read with leases"),
    SHARED_CONFIG(V3, "replicate settings"),
    /** The dry run that finds the undeclared keys of a script. */
    UNDECLARED_KEYS(V3, "run scripts with undeclared keys of other groups"),
    /** A migration records the time of its handover for the change feed, and fenced keys are not evicted. */
    TIMED_HANDOVER(V3, "move slots while the change feed is enabled"),

    /** A script that may write observes no state that is local to a replica. */
    REPRODUCIBLE_SCRIPTS(V4, "hide the local state of replicas from scripts"),
    /** In Lua, as in C, a power of 1 is 1 also if the exponent is not finite. */
    UNIT_POWERS(V4, "compute the powers of 1 in scripts as Redis does"),
    /** A lexicographic range over different scores does not depend on the nodes of a replica's tree. */
    REPRODUCIBLE_RANGES(V4, "select lexicographic ranges over different scores reproducibly"),
    /** DUMP payloads and internal copies keep the properties of a value that its RDB type cannot express. */
    LOSSLESS_COPIES(V4, "copy values with their encodings"),
    /** The ACL check of a logged command finds the exact keys of a request, and the prefixes of an index. */
    EXACT_ACCESS(V4, "check the permissions for an index in a transaction"),
    /** A blocked command runs only if its group still owns all its keys, including the destination of a move. */
    WAITER_OWNERSHIP(V4, "reroute blocked moves after a slot migration"),
    /** At a handover, the time of the source expires no keys that arrive from other groups. */
    EXPIRY_BY_SOURCE(V4, "keep the keys of concurrent slot migrations apart"),
    /** Corrected effects of unusual commands. The IDs of the change feed depend on the number of effects. */
    EXACT_EFFECTS(V4, "replicate the exact effects of unusual commands"),
    /** Each group executes its own commands of a cross-group transaction. */
    TRANSACTION_BRANCHES(V4, "run cross-group transactions without copies"),
    /** Entries carry a {@link MemoryBudget}, and indexes leave out oversized documents. */
    MEMORY_BUDGET(V4, "limit the memory of commands"),
    /** JSON values keep their types and digits in a result, and only database 0 can be searched. */
    EXACT_SEARCH(V4, "keep the types of JSON values in search results"),
    /** A group loads only the rows of a page, and sends those of a cursor in batches. */
    SEARCH_PAGES(V4, "page through large search results"),
    /** Text is split and folded by the rules of Unicode, and can be matched by sound and highlighted. */
    TEXT_ANALYSIS(V4, "search Unicode text, match by sound, or highlight"),
    /** Hybrid queries, synonyms, spelling, payloads, and further scorers and options of indexes. */
    SEARCH_EXTENSIONS(V4, "use hybrid queries, synonyms, spelling or payloads"),
    /** ACL users with rules for databases, which an earlier release would ignore. */
    DATABASE_ACCESS(V4, "limit users to databases"),
    /** Limits by database and by user, which an earlier release would ignore. */
    TENANT_LIMITS(V4, "limit databases and users"),
    /** HOTKEYS, COMMANDLOG, CLUSTERSCAN and CLUSTER SLOT-STATS, and the new eviction policies and event classes. */
    SERVER_FEATURES(V4, "run the server commands of Redis 8.8 and Valkey 9.1"),
    /** In a script, os.clock advances, and XREAD BLOCK and WAITAOF return at once. */
    CURRENT_SCRIPTS(V4, "run scripts as Redis 8.8 does"),
    ARRAYS(V4, "store arrays"),
    TIME_SERIES(V4, "store time series"),
    /** A request for a slot migration has an ID, and no effect if it arrives after its cancellation. */
    NAMED_MIGRATIONS(V5, "withdraw a slot migration that is late"),
    /** The log time is set back after a wrong clock has advanced it. */
    REWIND(V5, "set the log time back"),
    /** A random ID, by which a backup destination recognizes its cluster. */
    CLUSTER_ID(V4, "identify the cluster"),
    /** The directive min-replicas-to-write, which an earlier release would ignore. */
    REPLICA_MINIMUM(V5, "require a number of replicas for writes"),

    /** A search fails while a document exceeds a limit of its index. */
    COMPLETE_SEARCH(V5, "fail a search that would omit a document"),
    /** A node replicates an edit of its configured users also before any command has changed the users. */
    CONFIGURED_USERS(V5, "replicate the users of the configuration"),
    /** A script that one of Balsa's own limits stops leaves no changes. */
    SCRIPT_ROLLBACK(V5, "roll back scripts"),
    /** PUBLISH in a script returns the number of subscribers. */
    SCRIPT_PUBLISH_COUNT(V5, "count the subscribers in scripts"),
    /** A function that changes the state of its library fails, because the change would be lost. */
    CONSTANT_LIBRARIES(V5, "refuse changes to the variables of function libraries"),
    /** XADD IDMPAUTO derives the same ID from an entry as Redis 8.8. */
    SHARED_CONTENT_IDS(V5, "derive idempotent IDs as Redis does"),
    /** The effect of an approximate trim has the length that it left. */
    EXACT_TRIMS(V5, "replicate the exact result of an approximate trim"),
    /** Spherical edges are great circles, FLOAT64 vectors keep their precision, and tags of all scripts are folded. */
    EXACT_FIELDS(V5, "index shapes, vectors and tags exactly"),
    /** A regular expression of ARGREP tells the start of a word from its end. */
    WORD_EDGES(V5, "tell the start of a word from its end");

    private final ClusterVersion since;
    private final String action;

    Feature(ClusterVersion since, String action) {
        this.since = since;
        this.action = action;
    }

    /** Returns the lowest version that has the feature. */
    public ClusterVersion since() {
        return since;
    }

    /** Returns the verb phrase that names the feature in error replies. */
    public String action() {
        return action;
    }
}
