package dev.balsa.node.cli.data;

import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.FeedListing;
import dev.balsa.proxy.backend.StreamRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/*
 * The ordering rule of the change feed: at BALSA ARRIVED source n, stop reading the feed until BALSA DEPARTED with a
 * number of at least n has been read in the source's feed. Either marker reveals the feed of a new group.
 *
 * The state file has one line for each feed. Until slots have left the group, the line has the released form:
 *
 *     balsa:feed:{0} 1042-1
 *     balsa:feed:group:0 2210-3 1048578
 */

/** A consumer's position in the feeds of all groups. Used by one thread. */
final class FeedPositions {
    private static final String START = "0-0";
    private static final Pattern LINE = Pattern.compile("(\\S+) ([0-9]{1,18}-[0-9]{1,18})(?: ([0-9]{1,18}))?");

    private final List<Feed> feeds = new ArrayList<>();

    /** The position in one feed. */
    static final class Feed {
        /** The name in the output, which never changes. */
        private String name;
        /** The key for XREAD: the group key, once it is known. */
        private String key;

        private String id;
        /** The number of the last DEPARTED marker that was read. */
        private long departed;

        private boolean removed;
        private @Nullable Feed source;
        private long sourceDeparted;

        private Feed(String key, String id, long departed) {
            this.name = key;
            this.key = key;
            this.id = id;
            this.departed = departed;
        }

        String name() {
            return name;
        }

        String key() {
            return key;
        }

        String id() {
            return id;
        }

        /** Returns the feed that must be read further before this one, or null. */
        @Nullable
        Feed awaited() {
            return source != null && source.departed < sourceDeparted ? source : null;
        }

        /** Notes that the group was removed and that the node has no more of its changes. */
        void markRemoved() {
            removed = true;
        }

        private boolean hasGroupKey() {
            return key.startsWith(StreamRead.GROUP_FEED);
        }

        private long index() {
            return FeedPositions.index(id);
        }
    }

    /** @throws UserError if the lines are not those of {@link #lines} */
    static FeedPositions parse(List<String> lines, String file) {
        FeedPositions positions = new FeedPositions();
        for (String line : lines) {
            Matcher words = LINE.matcher(line);
            if (!words.matches()) {
                throw new UserError(file + " is not a feed state file: '" + line + "'");
            }
            positions.add(words.group(1), words.group(2), words.group(3) == null ? 0 : Long.parseLong(words.group(3)));
        }
        return positions;
    }

    /** Returns the content of the state file. */
    List<String> lines() {
        return feeds.stream()
                .map(feed ->
                        feed.departed == 0 ? feed.name + " " + feed.id : feed.key + " " + feed.id + " " + feed.departed)
                .sorted()
                .toList();
    }

    List<Feed> all() {
        return List.copyOf(feeds);
    }

    /** Returns whether a feed is known by its group key, which only cluster version 3 serves. */
    boolean usesGroupKeys() {
        return feeds.stream().anyMatch(Feed::hasGroupKey);
    }

    private Feed add(String key, String id, long departed) {
        Feed feed = new Feed(key, id, departed);
        feeds.add(feed);
        return feed;
    }

    private Optional<Feed> find(String key) {
        return feeds.stream().filter(feed -> feed.key.equals(key)).findFirst();
    }

    /** Adopts a feed from the reply to BALSA FEEDS of a cluster in which slots cannot move. */
    void adoptSlotKey(String key, String id) {
        if (find(key).isEmpty()) {
            var _ = add(key, id, 0);
        }
    }

    /**
     * Adopts the reply to BALSA FEEDS GROUPS. A new consumer starts at the listed IDs.
     *
     * @throws UserError if a position belongs to none of the feeds
     */
    void adopt(List<FeedListing> listing) {
        for (Feed feed : feeds) {
            if (!feed.hasGroupKey()
                    && listing.stream().noneMatch(listed -> listed.alias().equals(feed.key))) {
                throw new UserError("the cluster no longer has the feed " + feed.key + ", so changes after " + feed.id
                        + " may be lost. Copy the data again, and delete the state file");
            }
        }
        boolean isNew = feeds.isEmpty();
        for (FeedListing listed : listing) {
            String alias = listed.alias();
            boolean removed = listed.removed();
            Feed feed = find(listed.key()).or(() -> find(alias)).orElse(null);
            // A group without an alias has received its slots by migration, so a marker will reveal it.
            if (feed == null && !removed && (isNew || !alias.isEmpty())) {
                feed = add(listed.key(), listed.id(), listed.departed());
            }
            if (feed != null) {
                feed.key = listed.key();
                feed.name = alias.isEmpty() ? feed.key : alias;
                feed.removed &= removed;
                skipIdleEntries(feed, listed.lastChangedIndex(), listed.id());
            }
        }
    }

    /** Keeps the position of an idle feed ahead of the snapshots, before which a restarted node knows no changes. */
    private static void skipIdleEntries(Feed feed, long lastChanged, String end) {
        long complete = feed.id.endsWith("-0") ? Math.max(0, feed.index() - 1) : feed.index();
        if (complete >= lastChanged && index(end) > feed.index()) {
            feed.id = end;
        }
    }

    private static long index(String id) {
        return Long.parseLong(id.substring(0, id.indexOf('-')));
    }

    /** Returns whether the rule allows reading a feed, and more changes can be expected from it. */
    boolean isReadable(Feed feed) {
        return feed.awaited() == null && (!feed.removed || isAwaited(feed));
    }

    /** Returns whether another feed waits for this one, which therefore must have more changes. */
    boolean isAwaited(Feed feed) {
        return feeds.stream().anyMatch(other -> feed.equals(other.awaited()));
    }

    /** Advances over the changes that follow a feed's position, as far as the rule allows, and returns them. */
    List<FeedChange> advance(Feed feed, List<FeedChange> changes) {
        List<FeedChange> ready = new ArrayList<>();
        for (FeedChange change : changes) {
            if (!change.isMarker()) {
                ready.add(change);
            } else if (!tryPass(feed, change)) {
                // Arrivals are the first changes of their entry.
                feed.id = index(change.id()) + "-0";
                break;
            }
            feed.id = change.id();
        }
        return ready;
    }

    private boolean tryPass(Feed feed, FeedChange marker) {
        Feed other = find(marker.word(2)).orElseGet(() -> add(marker.word(2), START, 0));
        long number = Long.parseLong(marker.word(3));
        if (marker.word(1).equals("DEPARTED")) {
            feed.departed = number;
        } else {
            feed.source = other;
            feed.sourceDeparted = number;
        }
        return feed.awaited() == null;
    }
}
