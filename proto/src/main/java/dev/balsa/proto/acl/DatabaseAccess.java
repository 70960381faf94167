package dev.balsa.proto.acl;

import dev.balsa.proto.acl.Denial.Reason;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.DatabasePositions;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The ACL check of the databases that a request uses, or that a message reveals. Stateless. */
public final class DatabaseAccess {
    /** The key prefix of the change feeds, which report on all databases. */
    public static final String FEED_PREFIX = "balsa:feed:";

    private static final Denial DENIED = new Denial(Reason.DATABASE, 0);
    private static final Pattern NOTIFICATION = Pattern.compile("__(?:sub)?key[a-z]+@([0-9]{1,9})__:");
    private static final int NOTIFICATION_PREFIX_MAX_BYTES = 32;

    private DatabaseAccess() {}

    /** Returns false if a channel carries the keyspace notifications of a database that the user may not use. */
    public static boolean allowsMessage(User user, byte[] channel) {
        if (user.unrestricted() || !user.limitsDatabases()) {
            return true;
        }
        int length = Math.min(channel.length, NOTIFICATION_PREFIX_MAX_BYTES);
        Matcher prefix = NOTIFICATION.matcher(new String(channel, 0, length, StandardCharsets.ISO_8859_1));
        return !prefix.lookingAt()
                || user.selectors().stream()
                        .anyMatch(selector -> selector.databases().allow(Integer.parseInt(prefix.group(1)))
                                && selector.allowsChannel(channel, false));
    }

    /** Returns the denial, or null if the request uses only allowed databases. */
    static @Nullable Denial check(Databases allowed, CommandEntry entry, Args args, int selected) {
        if (allowed.areAll()) {
            return null;
        }
        if (usesAll(entry, args) || usesFirst(entry) && !allowed.allow(0)) {
            return DENIED;
        }
        OptionalInt other = DatabasePositions.find(entry.spec(), args)
                .filter(at -> isOther(allowed, args, at))
                .findFirst();
        if (other.isPresent()) {
            return new Denial(Reason.DATABASE, other.getAsInt());
        }
        return usesSelected(entry) && !allowed.allow(selected) ? DENIED : null;
    }

    /** Returns whether a request reveals the keys of all databases, or changes what their users share. */
    private static boolean usesAll(CommandEntry entry, Args args) {
        return switch (entry.name()) {
            case "balsa|digest",
                    "balsa|keys",
                    "balsa|slow",
                    "commandlog|get",
                    "flushall",
                    "function|delete",
                    "function|flush",
                    "function|load",
                    "function|restore",
                    "hotkeys|get",
                    "monitor",
                    "psync",
                    "script|flush",
                    "slowlog|get",
                    "sync" -> true;
            // An invalidation does not tell its database.
            case "client|tracking" -> IntStream.range(3, args.count()).anyMatch(at -> args.is(at, "BCAST"));
            case "xread" ->
                IntStream.range(1, args.count()).anyMatch(at -> args.text(at).startsWith(FEED_PREFIX));
            default -> entry.debug();
        };
    }

    private static boolean usesFirst(CommandEntry entry) {
        return entry.kind() == CommandEntry.Kind.SEARCH
                || entry.name().equals("cluster|countkeysinslot")
                || entry.name().equals("cluster|slot-stats")
                || entry.name().equals("cluster|getkeysinslot");
    }

    private static boolean usesSelected(CommandEntry entry) {
        CommandSpec spec = entry.spec();
        return spec.categories().contains("keyspace")
                || spec.categories().contains("read")
                || spec.categories().contains("write")
                || !spec.keySpecs().isEmpty() && entry.kind() != CommandEntry.Kind.PUBSUB;
    }

    /** A number that is not valid gets the error of the command. */
    private static boolean isOther(Databases allowed, Args args, int at) {
        long number = args.number(at);
        return number >= 0 && number <= Integer.MAX_VALUE && !allowed.allow((int) number);
    }
}
