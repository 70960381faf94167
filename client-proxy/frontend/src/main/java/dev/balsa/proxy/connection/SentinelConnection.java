package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.Sentinel;
import dev.balsa.proxy.pubsub.ChannelKind;
import dev.balsa.proxy.pubsub.ChannelName;
import dev.balsa.proxy.pubsub.Message;
import dev.balsa.proxy.pubsub.Publication;
import dev.balsa.proxy.server.SentinelCommands;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to {@code sentinel-port}. It has its own few commands and no access to data, because Sentinel clients do
 * not send the password of the data ports. Owned by its event loop.
 */
final class SentinelConnection extends ChannelInboundHandlerAdapter {
    private static final int REQUEST_MAX_BYTES = 64 << 10;
    private static final int SUBSCRIPTIONS_MAX = 256;

    private final Frontend frontend;
    private final Channel channel;
    private final byte[] password;
    private final boolean tls;
    private final ByteQueue input = new ByteQueue();
    private final RespDecoder decoder;
    private final Args args = new Args();
    private final RespWriter out = new RespWriter(256);
    private final Set<ChannelName> channels = new LinkedHashSet<>();
    private final Set<ChannelName> patterns = new LinkedHashSet<>();
    private final BiConsumer<Sentinel.Member, Sentinel.Member> listener = this::switched;
    private boolean authenticated;
    private boolean established;

    /** @param password empty if none is required */
    SentinelConnection(Frontend frontend, Channel channel, String password, boolean tls) {
        this.frontend = frontend;
        this.channel = channel;
        this.password = ConfigText.bytes(password);
        this.tls = tls;
        decoder = new RespDecoder(frontend.settings().requestLimits());
        authenticated = password.isEmpty();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        frontend.sentinel().listen(listener);
        // A process that has just started would advertise itself.
        frontend.channels()
                .source()
                .whenEstablished(() -> channel.eventLoop().execute(() -> {
                    established = true;
                    executeAll();
                }));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        frontend.sentinel().forget(listener);
        frontend.clients().leave();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            input.append(bytes);
        } finally {
            bytes.release();
        }
        executeAll();
    }

    private void executeAll() {
        int length = 1;
        while (established && length > 0 && !input.isEmpty()) {
            length = decoder.decode(input.array(), input.from(), input.to(), args);
            if (length > 0) {
                input.consumed(length);
                length = args.count() == 0 || execute() ? length : -1;
            }
        }
        flush(length < 0 || input.size() > REQUEST_MAX_BYTES);
    }

    private void flush(boolean last) {
        // A client that does not read its replies is disconnected.
        if (!channel.isWritable()) {
            var _ = channel.close();
        }
        ChannelFuture written = channel.writeAndFlush(Unpooled.wrappedBuffer(out.copy()));
        out.reset();
        if (last) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Returns false if the connection must be closed. */
    private boolean execute() {
        String name = args.text(0).toLowerCase(Locale.ROOT);
        switch (name) {
            case "quit" -> out.ok();
            case "hello" -> hello();
            case "auth" -> {
                if (args.count() > 1 && login(args.count() - 1)) {
                    out.ok();
                } else if (args.count() == 1) {
                    out.error("ERR wrong number of arguments for 'auth' command");
                }
            }
            case String _ when !authenticated -> out.error("NOAUTH Authentication required.");
            case "sentinel" -> new SentinelCommands(frontend, channel.localAddress(), tls, true).run(args, out);
            case "subscribe", "psubscribe" -> subscribe(name, name.startsWith("p") ? patterns : channels);
            case "unsubscribe", "punsubscribe" -> unsubscribe(name, name.startsWith("p") ? patterns : channels);
            case "ping" -> ping();
            case "client" -> out.ok();
            case "info" ->
                out.verbatim(
                        "txt",
                        "# Server\r\nredis_version:" + Frontend.REDIS_VERSION
                                + "\r\nredis_mode:sentinel\r\n\r\n# Sentinel\r\nsentinel_masters:"
                                + frontend.settings().sentinelNames().size() + "\r\n");
            case "role" -> {
                out.array(2);
                out.bulk("sentinel");
                out.array(frontend.settings().sentinelNames().size());
                frontend.settings().sentinelNames().forEach(out::bulk);
            }
            default -> out.error("ERR unknown command '" + name.replaceAll("[^ -~]", " ") + "' on sentinel-port");
        }
        return !name.equals("quit") && channels.size() + patterns.size() <= SUBSCRIPTIONS_MAX;
    }

    /** Writes the error if the password is wrong. Without a configured password, any is accepted. */
    private boolean login(int at) {
        boolean right = password.length == 0 || MessageDigest.isEqual(password, args.copy(at));
        authenticated |= right;
        if (!right) {
            out.error("WRONGPASS invalid username-password pair or user is disabled.");
        }
        return right;
    }

    private void hello() {
        long protocol = args.count() > 1 ? args.number(1) : out.protocol();
        if (protocol != 2 && protocol != 3) {
            out.error("NOPROTO unsupported protocol version");
            return;
        }
        for (int i = 2; i + 2 < args.count(); i += args.is(i, "AUTH") ? 3 : 2) {
            if (args.is(i, "AUTH") && !login(i + 2)) {
                return;
            }
        }
        if (!authenticated) {
            out.error("NOAUTH Authentication required.");
            return;
        }
        out.protocol((int) protocol).map(6);
        out.entry("server", "redis");
        out.entry("version", Frontend.REDIS_VERSION);
        out.entry("proto", protocol);
        out.entry("id", frontend.clients().nextId());
        out.entry("mode", "sentinel");
        out.bulk("modules");
        out.array(0);
    }

    private void ping() {
        if (out.protocol() == 2 && channels.size() + patterns.size() > 0) {
            out.array(2);
            out.bulk("pong");
            out.bulk(args.count() > 1 ? args.copy(1) : new byte[0]);
        } else if (args.count() > 1) {
            out.bulk(args, 1);
        } else {
            out.simple("PONG");
        }
    }

    private List<ChannelName> named() {
        return IntStream.range(1, args.count())
                .mapToObj(i -> ChannelName.of(args, i))
                .toList();
    }

    private void subscribe(String word, Set<ChannelName> names) {
        if (args.count() == 1) {
            out.error("ERR wrong number of arguments for '" + word + "' command");
        }
        for (ChannelName name : named()) {
            names.add(name);
            confirm(word, name);
        }
    }

    private void unsubscribe(String word, Set<ChannelName> names) {
        List<ChannelName> all = args.count() > 1 ? named() : List.copyOf(names);
        for (ChannelName name : all) {
            names.remove(name);
            confirm(word, name);
        }
        if (all.isEmpty()) {
            confirm(word, null);
        }
    }

    private void confirm(String word, @Nullable ChannelName name) {
        out.push(3);
        out.bulk(word);
        if (name == null) {
            out.nil();
        } else {
            out.bulk(name.bytes());
        }
        out.integer((long) channels.size() + patterns.size());
    }

    private void switched(Sentinel.Member from, Sentinel.Member to) {
        channel.eventLoop().execute(() -> {
            for (Publication event : frontend.sentinel().events(from, to, tls)) {
                if (channels.contains(event.channel())) {
                    deliver(ChannelKind.CHANNEL, event.channel(), event);
                }
                patterns.stream()
                        .filter(pattern -> pattern.matches(event.channel()))
                        .forEach(pattern -> deliver(ChannelKind.PATTERN, pattern, event));
            }
            flush(false);
        });
    }

    private void deliver(ChannelKind kind, ChannelName subscription, Publication event) {
        byte[] bytes = new Message(kind, subscription, event.channel().bytes(), event.payload()).bytes(out.protocol());
        out.raw(bytes, 0, bytes.length);
    }
}
