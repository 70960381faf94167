package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.GroupEnvelope;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The checks that reject a request before execution, with Redis' error texts. Stateless. */
public final class Rejections {
    /** The command index of a reply that is not counted for any command. */
    public static final int NO_INDEX = -1;

    /** A placeholder entry for replies that belong to no command. */
    public static final CommandEntry NOTHING = new CommandEntry(
            new CommandSpec("NULL", -1, 0, 0, 0, 0, List.of(), List.of(), List.of(), CommandSpec.Doc.NONE),
            CommandEntry.Kind.SESSION,
            NO_INDEX,
            0,
            false,
            false,
            false);

    /** A later request of the same connection was executed first. */
    public static final Request.Refusal OVERTAKEN = new Request.Refusal.Busy(
            "Temporarily refused, and a later command of this connection has already been executed");

    private static final String NOAUTH = "NOAUTH Authentication required.";
    private static final String NO_DEBUG = "ERR DEBUG command not allowed. If the enable-debug-command option is set to"
            + " \"local\", you can run it from a local connection, otherwise you need to set this option in the"
            + " configuration file, and then restart the server.";
    /** Redis' error text; Redis treats a monitor as a kind of replica. */
    private static final String MONITORS = "ERR Replica can't interact with the keyspace";

    private static final int SHOWN_BYTES = 128;
    private static final int COPIED_ARGUMENTS_MAX = HeapLimits.ARGUMENTS_MAX / 16;
    private static final long COPIED_BYTES_MAX = HeapLimits.WORKING_BYTES / 8;
    /** A request of this size is within all limits. */
    private static final int SMALL_BYTES = 16 << 10;

    private Rejections() {}

    /** Returns the error without its leading minus, or null if the request may be executed. */
    public static @Nullable String check(
            @Nullable CommandEntry entry,
            Args args,
            CommandIndex commands,
            Session session,
            FrontendSettings settings) {
        if (entry == null) {
            CommandEntry container = commands.container(args);
            boolean hidden = container != null && container.debug() && !session.mayDebug(settings);
            return hidden ? NO_DEBUG : unknown(args, container);
        }
        if (entry.debug() && args.count() > 1 && !session.mayDebug(settings)) {
            return NO_DEBUG;
        }
        if (!entry.spec().accepts(args.count())) {
            return "ERR wrong number of arguments for '" + entry.name() + "' command";
        }
        if (args.end() - args.start() > SMALL_BYTES && !session.isFrontend()) {
            String refusal = checkSize(entry, args);
            if (refusal != null) {
                return refusal;
            }
        }
        if (session.isUsual()) {
            return null;
        }
        if (session.mustAuthenticate() && !entry.spec().has(CommandFlag.NO_AUTH)) {
            return NOAUTH;
        }
        return session.monitors() && isOfKeyspace(entry) ? MONITORS : null;
    }

    /** Commands that groups execute read their arguments in place. The others make objects and copies of them. */
    private static @Nullable String checkSize(CommandEntry entry, Args args) {
        boolean tooMany = args.count() > COPIED_ARGUMENTS_MAX;
        boolean tooLong = args.end() - args.start() > COPIED_BYTES_MAX;
        boolean refused = switch (entry.kind()) {
            case KEYED, SPLIT, ALL_GROUPS, ANY_GROUP, ONLY_GROUP, TRANSACTION -> false;
            // The message of PUBLISH or ECHO may be as long as a value.
            case SESSION, PUBSUB, ADMIN ->
                (tooMany || tooLong && args.count() > 3)
                        && !entry.spec().doc().internal()
                        && !GroupEnvelope.isOne(args);
            case USERS, SEARCH, LABELS -> tooMany || tooLong;
        };
        return !refused
                ? null
                : "ERR the heap size (-Xmx) limits '" + entry.name() + "' to "
                        + (tooMany ? COPIED_ARGUMENTS_MAX + " arguments" : COPIED_BYTES_MAX + " bytes");
    }

    private static boolean isOfKeyspace(CommandEntry entry) {
        return entry.spec().isWrite()
                || entry.spec().isReadOnly()
                || entry.spec().has(CommandFlag.MAY_REPLICATE);
    }

    private static String unknown(Args args, @Nullable CommandEntry container) {
        if (container != null && container.debug()) {
            // Redis treats DEBUG as a single command.
            return "ERR unknown subcommand or wrong number of arguments for '" + shown(args, 1) + "'. Try DEBUG HELP.";
        }
        String advice = UnsupportedCommands.advice(shown(args, 0) + (container == null ? "" : " " + shown(args, 1)));
        if (advice != null) {
            return "ERR unknown " + (container == null ? "command '" + shown(args, 0) : "subcommand '" + shown(args, 1))
                    + "': " + advice + ".";
        }
        if (container != null) {
            return "ERR unknown subcommand '" + shown(args, 1) + "'. Try "
                    + container.name().toUpperCase(Locale.ROOT) + " HELP.";
        }
        StringBuilder words = new StringBuilder();
        for (int i = 1; i < args.count() && words.length() < SHOWN_BYTES; i++) {
            String word = args.cText(i);
            int room = SHOWN_BYTES - words.length();
            words.append('\'').append(word, 0, Math.min(word.length(), room)).append("' ");
        }
        return "ERR unknown command '" + shown(args, 0) + "', with args beginning with: " + words;
    }

    /** The part of an unknown name that Redis quotes in an error. */
    public static String shown(Args args, int i) {
        String word = args.cText(i);
        return word.substring(0, Math.min(word.length(), SHOWN_BYTES));
    }
}
