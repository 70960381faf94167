package dev.balsa.node.psync;

import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proto.command.BuiltInModule;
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
 *     waiting     a line feed every second, as a keepalive
 *     copying     +FULLRESYNC id offset   $length   the copy
 *     streaming   the stream from that offset; the replica sends REPLCONF ACK offset every second
 *
 * Data is written only while the socket is writable, so unread data stays in the backlog and is not buffered again.
 */

/**
 * The connection of a Redis replica to this node, from PSYNC until it closes. Owned by the connection's loop, except
 * for the methods marked for any thread.
 */
final class RedisReplicaLink extends ChannelInboundHandlerAdapter implements StreamReader {
    private static final Logger LOG = LoggerFactory.getLogger(RedisReplicaLink.class);
    private static final int PIECE_BYTES = 64 << 10;
    /** After this many pieces, the link yields the loop. */
    private static final int PIECES_AT_ONCE = 16;

    private static final int RECEIVED_BYTES_MAX = 64 << 10;

    /** The options that the replica has sent with REPLCONF. */
    static final class Greeting {
        String host = "";
        int port;
        boolean copyOnly;
        boolean functionsOnly;
        /** True for a backup client, which receives the markers of consistent cuts. */
        boolean keeps;
        /** True if the replica acknowledges offsets, which it does not after the older SYNC. */
        boolean answers;

        /** REPLCONF version, which Valkey sends. */
        String version = "";

        /** True if it has the capability rdb-channel-repl, as Redis has since 8.0. */
        boolean redis8;

        /** A tool announces no port, or takes only a copy. */
        boolean isTool() {
            return port == 0 || copyOnly || keeps || !answers;
        }
    }

    private final Channel channel;
    private final ReplicationBacklog stream;
    private final Greeting greeting;
    private final Consumer<StreamReader> gone;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final RespDecoder decoder = new RespDecoder(RespLimits.DEFAULT);
    private final Args args = new Args();
    private final ReplicaProfile profile;
    private final RefusedReplicas refused;
    private final @Nullable DialectFilter filter;
    private final Set<String> losses = new ConcurrentSkipListSet<>();
    private final Set<String> modules = new ConcurrentSkipListSet<>();
    private byte[] received = {};
    private @Nullable FullCopy copy;
    private long copied;
    private volatile boolean begun;
    private volatile boolean cut;

    /** True until the replica has acknowledged the copy. */
    private volatile boolean loading;

    private volatile long position;
    private volatile long acknowledged;
    private volatile long lastContactNanos = System.nanoTime();
    private volatile OutputLimit limit = new OutputLimit(0, 0, 0);
    private long softSinceNanos;

    /** @param gone called when the connection has closed */
    RedisReplicaLink(
            Channel channel,
            ReplicationBacklog stream,
            Greeting greeting,
            ReplicaProfile profile,
            RefusedReplicas refused,
            Consumer<StreamReader> gone) {
        this.profile = profile;
        this.refused = refused;
        filter = profile.dialect() == RdbDialect.BALSA ? null : new DialectFilter(profile, this::lost, this::needs);
        this.channel = channel;
        this.stream = stream;
        this.greeting = greeting;
        this.gone = gone;
    }

    // -- for any thread -------------------------------------------------------------------------------------------

    @Override
    public ReplicaProfile profile() {
        return profile;
    }

    /** Returns the address that identifies the replica across its connections. */
    String address() {
        return host() + ":" + greeting.port;
    }

    private String host() {
        return greeting.host.isEmpty()
                ? String.valueOf(channel.remoteAddress()).replaceFirst("^/", "").replaceFirst(":\\d+$", "")
                : greeting.host;
    }

    @Override
    public void lost(String feature) {
        if (!profile.allowsOmissions()) {
            throw new OmissionException(profile.refusal(feature));
        }
        if (greeting.isTool() || !losses.add(feature)) {
            return;
        }
        if (feature.equals(RdbDialect.INDEXES)) {
            LOG.warn("{} receives its copy without the search indexes. Create them there after it is promoted", this);
        } else {
            LOG.warn(
                    "{} receives its data without {}, which it cannot hold in the dialect {}",
                    this,
                    feature,
                    profile.dialect().text());
        }
    }

    /** A replica skips the commands that it does not know. */
    private void needs(BuiltInModule module) {
        if (modules.add(module.shown())) {
            LOG.warn(
                    "{} receives commands of the module {}, and lacks their data unless it has it",
                    this,
                    module.shown());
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
        LOG.warn("disconnecting {}: {}", this, why);
        cut = true;
        // Deferred, because the caller may hold a lock that the close handler needs.
        channel.eventLoop().execute(() -> {
            var _ = channel.close();
        });
    }

    @Override
    public boolean mayReturn() {
        return greeting.answers && !greeting.copyOnly && !refused.contains(address());
    }

    @Override
    public void begin(FullCopy of, String id) {
        refused.remove(address());
        String line =
                (greeting.answers ? "+FULLRESYNC " + id + " " + position + "\r\n" : "") + "$" + of.length() + "\r\n";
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
    public void resume(String id) {
        String place = greeting.keeps ? " " + position : "";
        channel.eventLoop().execute(() -> begin("+CONTINUE " + id + place + "\r\n"));
    }

    @Override
    public boolean needsSnapshotOnly() {
        return greeting.keeps && greeting.copyOnly;
    }

    @Override
    public boolean needsFunctionsOnly() {
        return greeting.functionsOnly;
    }

    @Override
    public boolean takesChanges() {
        return greeting.keeps && !greeting.copyOnly;
    }

    private void begin(String line) {
        LOG.info(
                "{} is replicating from offset {}{}",
                this,
                position,
                copy == null ? "" : ", after a full copy of " + copy.length() + " bytes");
        write(line);
        begun = true;
        lastContactNanos = System.nanoTime();
        send();
    }

    @Override
    public void defer(String why) {
        LOG.warn("cannot serve {} now, it must retry: {}", this, why);
        reject(why);
    }

    @Override
    public void refuse(String why, long spentNanos) {
        refused.add(address(), why, spentNanos);
        reject(why);
    }

    /** After any other error, Redis would fall back to SYNC, and be taken for a tool. */
    void reject(String why) {
        var _ = channel.writeAndFlush(line("-NOMASTERLINK " + why + "\r\n")).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void tick(long timeoutNanos) {
        channel.eventLoop().execute(() -> {
            if (!begun) {
                write("\n");
            } else if (greeting.answers && copy == null && System.nanoTime() - lastContactNanos > timeoutNanos) {
                cut("timeout: no ACK within repl-timeout");
            }
            // The connection's own handler stops reading while a command is in progress.
            channel.config().setAutoRead(true);
        });
    }

    @Override
    public boolean isOnlineReplica(long lagMaxNanos) {
        return isOpen()
                && begun
                && copy == null
                && !loading
                && greeting.answers
                && System.nanoTime() - lastContactNanos <= lagMaxNanos;
    }

    @Override
    public String state() {
        long lag = greeting.answers ? TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - lastContactNanos) : 0;
        return "ip=" + host() + ",port=" + greeting.port + ",state="
                + (!begun ? "wait_bgsave" : copy != null || loading ? "send_bulk" : "online") + ",offset="
                + acknowledged + ",lag=" + lag
                + (losses.isEmpty()
                        ? ""
                        : ",dialect=" + profile.dialect().text() + ",without=" + String.join("+", losses))
                + (modules.isEmpty() ? "" : ",needs=" + String.join("+", modules));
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

    /** Returns false if there is nothing to send. */
    private boolean sendPiece() throws IOException {
        ByteBuf piece = channel.alloc().ioBuffer(PIECE_BYTES);
        FullCopy of = copy;
        long from = position;
        int bytes = of == null
                ? stream.read(from, piece, PIECE_BYTES)
                : of.read(copied, piece, PIECE_BYTES, greeting.keeps);
        if (bytes > 0) {
            if (of == null) {
                position = from + bytes;
                if (cut || filter != null && !tryFilter(filter, piece)) {
                    piece.release();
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
        lastContactNanos = System.nanoTime();
        if (greeting.copyOnly) {
            begun = false;
            var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return false;
        }
        return true;
    }

    /** Returns false if the link has ended instead. */
    private boolean tryFilter(DialectFilter with, ByteBuf piece) {
        try {
            if (with.filter(piece)) {
                return true;
            }
            stream.restart("a change cannot be written in the dialect "
                    + profile.dialect().text());
        } catch (OmissionException e) {
            refused.add(address(), String.valueOf(e.getMessage()), 0);
            cut("it cannot apply the next change");
        }
        return false;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        send();
    }

    // -- receiving ------------------------------------------------------------------------------------------------

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            int known = received.length;
            received = Arrays.copyOf(received, known + bytes.readableBytes());
            bytes.readBytes(received, known, received.length - known);
        } finally {
            bytes.release();
        }
        int at = 0;
        int length = decoder.decode(received, at, received.length, args);
        while (length > 0) {
            if (args.count() >= 3 && args.is(0, "REPLCONF") && args.is(1, "ACK")) {
                acknowledged = Long.parseLong(args.text(2));
                loading = false;
                lastContactNanos = System.nanoTime();
            }
            at += length;
            length = at == received.length ? 0 : decoder.decode(received, at, received.length, args);
        }
        received = Arrays.copyOfRange(received, at, received.length);
        if (length < 0 || received.length > RECEIVED_BYTES_MAX) {
            cut("protocol error on the replication link");
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // Not forwarded, because the connection's own handler has received nothing.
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
