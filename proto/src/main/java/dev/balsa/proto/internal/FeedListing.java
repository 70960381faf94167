package dev.balsa.proto.internal;

/**
 * An element of the reply to BALSA FEEDS GROUPS.
 *
 * @param id the ID from which to read new changes
 * @param departed the number of the last DEPARTED marker, or 0
 * @param alias the feed's key by slot, or empty if it has none
 * @param removed whether the group has left the cluster
 */
public record FeedListing(String key, String id, long departed, long lastChangedIndex, String alias, boolean removed) {}
