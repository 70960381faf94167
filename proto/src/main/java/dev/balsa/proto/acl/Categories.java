package dev.balsa.proto.acl;

import java.util.List;

/** The ACL command categories, in the order of ACL CAT. */
public final class Categories {
    public static final List<String> ALL = List.of(
            "keyspace",
            "read",
            "write",
            "set",
            "sortedset",
            "list",
            "hash",
            "string",
            "array",
            "bitmap",
            "hyperloglog",
            "geo",
            "stream",
            "pubsub",
            "admin",
            "fast",
            "slow",
            "blocking",
            "dangerous",
            "connection",
            "transaction",
            "scripting",
            "json",
            "bloom",
            "cuckoo",
            "cms",
            "topk",
            "tdigest",
            "search",
            "timeseries",
            "vectorset");

    private Categories() {}
}
