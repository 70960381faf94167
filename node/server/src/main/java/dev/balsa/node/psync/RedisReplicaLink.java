package dev.balsa.node.psync;

import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proxy.frontend.FrontendSettings.OutputLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     waits     a line feed each second: a sign of life
 *     copies    +FULLRESYNC id place   $length   the copy
 *     follows   the stream from that place on; it says REPLCONF ACK place each second
 *
 * It is sent a piece whenever its socket has room, so what it has not read waits in the stream and nowhere else.
 */

/**
 * A connection by which a server of Redis follows this node, from PSYNC to its end. Owned by the connection's loop, but
 * for what any thread may.
 */
final class RedisReplicaLink extends ChannelInboundHandlerAdapter implements StreamReader {
    private static final Logger LOG = LoggerFactory.getLogger(RedisReplicaLink.class);
    private static final int PIECE_BYTES = 64 << 10;
    /** Then others have their turn on the loop. */
    private static final int PIECES_AT_ONCE = 16;
    private static final int HEARD_BYTES_MAX = 64 << 10;

    /** What it has said of itself before, by REPLCONF. */
    static final class Greeting {
        String host = "";
        int port;
        boolean copyOnly;
        /** Whether it keeps backups: then it hears when all groups were at one moment. */
        boolean keeps;
        /** Whether it says what it has: not after SYNC, the older way. */
        boolean answers;

        /** REPLCONF version, which Valkey sends. */
        String version = "";

        /** Whether it has the capability rdb-channel-repl, as Redis has since 8.0. */
        boolean redis8;

        /** Infers the dialect. A tool, which announces no port or takes only a copy, receives everything. */
        RdbDialect dialect(String configured) {
            if (port == 0 || copyOnly || keeps || !answers) {
                return RdbDialect.REDIS_8_8;
            }
            RdbDialect inferred = version.matches("(9|[1-9][0-9]+)[.].*") ? RdbDialect.VALKEY_9
                    : redis8 ? RdbDialect.REDIS_7_4 : RdbDialect.REDIS_7_0;
            // Valkey states its version; Redis does not.
            return !version.isEmpty() ? inferred : Arrays.stream(RdbDialect.values())
                    .filter(dialect -> dialect.text().equals(configured)).findFirst().orElse(inferred);
        }
    }

    private final Channel channel;
    private final ReplicationBacklog stream;
    private final Greeting greeting;
    private final Consumer<StreamReader> gone;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final RespDecoder decoder = new RespDecoder(RespLimits.DEFAULT);
    private final Args args = new Args();
    private final RdbDialect dialect;
    private final @Nullable DialectFilter filter;
    private final Set<String> losses = new ConcurrentSkipListSet<>();
    private byte[] heard = {};
    private @Nullable FullCopy copy;
    private long copied;
    private volatile boolean begun;
    private volatile boolean cut;

    /** Whether it has not yet acknowledged the copy. */
    private volatile boolean loading;
    private volatile long position;
    private volatile long acknowledged;
    private volatile long heardNanos = System.nanoTime();
    private volatile OutputLimit limit = new OutputLimit(0, 0, 0);
    private long softSinceNanos;

    /** @param gone told when the connection has ended */
    RedisReplicaLink(Channel channel, ReplicationBacklog stream, Greeting greeting, RdbDialect dialect,
            Consumer<StreamReader> gone) {
        this.dialect = dialect;
        filter = dialect == RdbDialect.REDIS_8_8 ? null : new DialectFilter(dialect, this::lost);
        this.channel = channel;
        this.stream = stream;
        this.greeting = greeting;
        this.gone = gone;
    }

    // -- for any thread -------------------------------------------------------------------------------------------

    @Override
    public RdbDialect dialect() {
        return dialect;
    }

    @Override
    public void lost(String feature) {
        if (losses.add(feature)) {
            LOG.warn("{} receives its data without {}, which the dialect {} lacks. If it is a newer Redis, set"
                    + " repl-dialect and start its replication again", this, feature, dialect.text());
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void startsAt(long place) {
        position = place;
    }

    @Override
    public void limit(OutputLimit unread) {
        limit = unread;
    }

    @Override
    public boolean isTooFarBehind(long unread) {
        OutputLimit now = limit;
        if (now.softBytes() == 0 || unread <= now.softBytes()) {
            softSinceNanos = 0;
        } else if (softSinceNanos == 0) {
            softSinceNanos = System.nanoTime();
        } else if (System.nanoTime() - softSinceNanos > TimeUnit.SECONDS.toNanos(now.softSeconds())) {
            return true;
        }
        return now.hardBytes() > 0 && unread > now.hardBytes();
    }

    @Override
    public boolean isOpen() {
        return channel.isActive();
    }

    @Override
    public void wake() {
        if (begun && awake.compareAndSet(false, true)) {
            channel.eventLoop().execute(() -> {
                awake.set(false);
                send();
            });
        }
    }

    @Override
    public void cut(String why) {
        LOG.warn("{} follows no longer: {}", this, why);
        cut = true;
        // Later: who cuts it may hold what its end needs.
        channel.eventLoop().execute(() -> {
            var _ = channel.close();
        });
    }

    @Override
    public boolean mayReturn() {
        return greeting.answers && !greeting.copyOnly;
    }

    @Override
    public void begin(FullCopy of, String id) {
        String line = (greeting.answers ? "+FULLRESYNC " + id + " " + position + "\r\n" : "")
                + "$" + of.length() + "\r\n";
        channel.eventLoop().execute(() -> {
            if (!isOpen()) {
                of.release();
                return;
            }
            copy = of;
            loading = greeting.answers;
            begin(line);
        });
    }

    @Override
    public void goOn(String id) {
        String place = greeting.keeps ? " " + position : "";
        channel.eventLoop().execute(() -> begin("+CONTINUE " + id + place + "\r\n"));
    }

    @Override
    public boolean needsSnapshotOnly() {
        return greeting.keeps && greeting.copyOnly;
    }

    @Override
    public boolean takesChanges() {
        return greeting.keeps && !greeting.copyOnly;
    }

    private void begin(String line) {
        LOG.info("{} follows from {} on{}", this, position,
                copy == null ? "" : ", with a copy of " + copy.length() + " bytes");
        write(line);
        begun = true;
        heardNanos = System.nanoTime();
        send();
    }

    @Override
    public void putOff(String why) {
        LOG.warn("{} has to wait: {}", this, why);
        var _ = channel.writeAndFlush(line("-NOMASTERLINK " + why + "\r\n")).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void tick(long timeoutNanos) {
        channel.eventLoop().execute(() -> {
            if (!begun) {
                write("\n");
            } else if (greeting.answers && copy == null && System.nanoTime() - heardNanos > timeoutNanos) {
                cut("it has said nothing for repl-timeout");
            }
            // The connection's own handler stops reading while a command is under way.
            channel.config().setAutoRead(true);
        });
    }

    @Override
    public String state() {
        long lag = greeting.answers ? TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - heardNanos) : 0;
        String at = String.valueOf(channel.remoteAddress()).replaceFirst("^/", "").replaceFirst(":\\d+$", "");
        return "ip=" + (greeting.host.isEmpty() ? at : greeting.host) + ",port=" + greeting.port + ",state="
                + (!begun ? "wait_bgsave" : copy != null || loading ? "send_bulk" : "online") + ",offset="
                + acknowledged + ",lag=" + lag
                + (losses.isEmpty() ? "" : ",dialect=" + dialect.text() + ",without=" + String.join("+", losses));
    }

    // -- sending --------------------------------------------------------------------------------------------------

    private static ByteBuf line(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
    }

    private void write(String text) {
        var _ = channel.writeAndFlush(line(text));
    }

    private void send() {
        try {
            for (int i = 0; begun && !cut && channel.isActive() && channel.isWritable(); i++) {
                if (i == PIECES_AT_ONCE) {
                    wake();
                    return;
                }
                if (!sendPiece()) {
                    return;
                }
            }
        } catch (IOException e) {
            cut("its copy cannot be read: " + e.getMessage());
        }
    }

    /** False if there is nothing to send. */
    private boolean sendPiece() throws IOException {
        ByteBuf piece = channel.alloc().ioBuffer(PIECE_BYTES);
        FullCopy of = copy;
        long from = position;
        int bytes = of == null ? stream.read(from, piece, PIECE_BYTES)
                : of.read(copied, piece, PIECE_BYTES, greeting.keeps);
        if (bytes > 0) {
            if (of == null) {
                position = from + bytes;
                if (filter != null && !filter.filter(piece)) {
                    piece.release();
                    stream.restart("a change cannot be written in the dialect " + dialect.text());
                    return false;
                }
            } else {
                copied += bytes;
            }
            var _ = channel.writeAndFlush(piece);
            return true;
        }
        piece.release();
        if (of == null) {
            return false;
        }
        copy = null;
        of.release();
        heardNanos = System.nanoTime();
        if (greeting.copyOnly) {
            begun = false;
            var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return false;
        }
        return true;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        send();
    }

    // -- what it says ---------------------------------------------------------------------------------------------

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            int known = heard.length;
            heard = Arrays.copyOf(heard, known + bytes.readableBytes());
            bytes.readBytes(heard, known, heard.length - known);
        } finally {
            bytes.release();
        }
        int at = 0;
        int length = decoder.decode(heard, at, heard.length, args);
        while (length > 0) {
            if (args.count() >= 3 && args.is(0, "REPLCONF") && args.is(1, "ACK")) {
                acknowledged = Long.parseLong(args.text(2));
                loading = false;
                heardNanos = System.nanoTime();
            }
            at += length;
            length = at == heard.length ? 0 : decoder.decode(heard, at, heard.length, args);
        }
        heard = Arrays.copyOfRange(heard, at, heard.length);
        if (length < 0 || heard.length > HEARD_BYTES_MAX) {
            cut("it does not speak as a server that follows");
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // Nothing has come for the connection's own handler.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            var _ = channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        FullCopy left = copy;
        copy = null;
        begun = false;
        if (left != null) {
            left.release();
        }
        gone.accept(this);
        ctx.fireChannelInactive();
    }

    @Override
    public String toString() {
        return "redis-server at " + channel.remoteAddress();
    }
}
