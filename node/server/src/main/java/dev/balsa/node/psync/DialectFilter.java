package dev.balsa.node.psync;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proto.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 * A Redis replica counts the bytes that it receives, and resumes at that offset. So a replacement is never longer than
 * the command, and is padded with leading line feeds, which Redis skips:
 *
 *     HPEXPIREAT, HPERSIST                       PING; an expired field arrives as HDEL
 *     XCFGSET, XIDMPRECORD, XTRIM ... ACKED      PING; the trim is followed by an XDEL
 *     XNACK                                      XCLAIM by the consumer "", delivered at time 0
 *     RESTORE of a stream of type 27             RESTORE of type 19
 *     any other command that the replica lacks   PING
 *     RESTORE of a type that it lacks            DEL
 */
/** Rewrites the change stream for a Redis replica that lacks some of its commands. Owned by the link's event loop. */
final class DialectFilter {
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);
    private static final Args NOTHING = Args.of("PING");
    private static final int BUFFER_BYTES = 128 << 10;
    private static final long SCRATCH_BYTES = 16L << 30;

    private final ReplicaProfile profile;
    private final RdbDialect dialect;
    private final Consumer<String> lost;
    private final Consumer<BuiltInModule> needed;
    private final RespDecoder decoder = new RespDecoder(ANY_SIZE);
    private final Args args = new Args();
    private byte[] buffer = new byte[BUFFER_BYTES];
    private int filled;

    /**
     * @param lost receives the name of each feature that the replica does not get
     * @param needed receives the module of each command, if the replica has not reported its own
     */
    DialectFilter(ReplicaProfile profile, Consumer<String> lost, Consumer<BuiltInModule> needed) {
        this.needed = needed;
        this.profile = profile;
        dialect = profile.dialect();
        this.lost = lost;
    }

    /**
     * Replaces the content of {@code piece} with the commands that are complete now.
     *
     * @return false if a command has no replacement that fits: the replica needs a full copy
     */
    boolean filter(ByteBuf piece) {
        int count = piece.readableBytes();
        if (buffer.length - filled < count) {
            buffer = Arrays.copyOf(buffer, Math.max(filled + count, filled + filled / 2));
        }
        piece.readBytes(buffer, filled, count).clear();
        filled += count;
        int at = 0;
        for (int length = next(at); length != 0; length = next(at)) {
            if (length < 0 || !write(at, length, piece)) {
                return false;
            }
            at += length;
        }
        if (at > 0) {
            filled -= at;
            byte[] rest = buffer.length > BUFFER_BYTES && filled <= BUFFER_BYTES ? new byte[BUFFER_BYTES] : buffer;
            System.arraycopy(buffer, at, rest, 0, filled);
            buffer = rest;
        }
        return true;
    }

    private int next(int at) {
        return at == filled ? 0 : decoder.decode(buffer, at, filled, args);
    }

    private boolean write(int at, int length, ByteBuf out) {
        Command command = Commands.TABLE.find(args);
        BuiltInModule module = command == null
                ? null
                : BuiltInModule.ofGroup(command.spec().doc().group());
        Args replacement = replacement(command);
        if (replacement == null) {
            if (module != null && !profile.isReported()) {
                needed.accept(module);
            }
            out.writeBytes(buffer, at, length);
            return true;
        }
        RespWriter text = new RespWriter(length);
        text.array(replacement.count());
        for (int i = 0; i < replacement.count(); i++) {
            text.bulk(replacement, i);
        }
        for (int i = text.length(); i < length; i++) {
            out.writeByte('\n');
        }
        out.writeBytes(text.array(), 0, text.length());
        return text.length() <= length;
    }

    /** Returns null if the replica supports the command. */
    private @Nullable Args replacement(@Nullable Command command) {
        if (args.is(0, "RESTORE")) {
            ModuleType type = ModuleTypes.named(DumpPayload.moduleName(args.array(), args.offset(3), args.length(3)));
            String lacking = type == null ? null : profile.lacks(type);
            if (lacking != null) {
                lost.accept(lacking);
                return Args.of("DEL", args.text(1));
            }
        }
        Args translation = translation();
        String lacking = translation != null || command == null ? null : profile.lacks(command.spec());
        if (lacking != null) {
            lost.accept(lacking);
            return NOTHING;
        }
        return translation;
    }

    /** Returns the closest command of an older dialect, or null if it has this one. */
    private @Nullable Args translation() {
        boolean restores = args.is(0, "RESTORE");
        if (dialect == RdbDialect.REDIS_8_8) {
            return null;
        }
        if (!dialect.hasFieldTtls() && (args.is(0, "HPEXPIREAT") || args.is(0, "HPERSIST"))) {
            lost.accept(RdbDialect.FIELD_TTLS);
            return NOTHING;
        }
        if (args.is(0, "XTRIM") && args.is(args.count() - 1, "ACKED")) {
            return NOTHING;
        }
        Args replacement = args.is(0, "XCFGSET") || args.is(0, "XIDMPRECORD")
                ? NOTHING
                : args.is(0, "XNACK")
                        ? claim()
                        : restores && DumpPayload.hasStreamExtensions(args.array(), args.offset(3)) ? restore() : null;
        if (replacement != null) {
            lost.accept(RdbDialect.STREAM_EXTENSIONS);
        }
        return replacement;
    }

    // XNACK key group SILENT IDS 1 id RETRYCOUNT count [FORCE FORCE]; without FORCE the entry is deleted.
    private Args claim() {
        return !args.is(args.count() - 1, "FORCE")
                ? NOTHING
                : Args.of(
                        "XCLAIM",
                        args.text(1),
                        args.text(2),
                        "",
                        "0",
                        args.text(6),
                        "TIME",
                        "0",
                        "RETRYCOUNT",
                        args.text(8),
                        "FORCE");
    }

    private Args restore() {
        List<byte[]> words = RequestBytes.words(args);
        try (Keyspace scratch = new Keyspace(1, SCRATCH_BYTES)) {
            Database database = scratch.database(0);
            byte[] key = args.copy(1);
            var _ = DumpPayload.restore(args.array(), args.offset(3), args.length(3), database, key, 0);
            words.set(3, DumpPayload.dump(database.entry(database.find(key, 0, key.length)), dialect));
        }
        return Args.of(words.toArray(byte[][]::new));
    }
}
