package dev.balsa.proxy.http;

import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.frontend.ClientIdentity;
import dev.balsa.proxy.frontend.Frontend;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The web console and its WebSocket, which is an ordinary RESP client with the permissions of the user who logs in.
 * Owned by the port's event loop.
 */
final class Console {
    static final String SOCKET = "/resp";
    private static final int FRAME_MAX_BYTES = 1 << 20;
    private static final WebSocketDecoderConfig FRAMES = WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(FRAME_MAX_BYTES)
            .allowExtensions(false)
            .withUTF8Validator(false)
            .build();

    private final ConsoleGuard guard;
    private final ConsoleFiles files = new ConsoleFiles();
    private final Consumer<Channel> left;

    /** @param left notified when a connection is upgraded from HTTP to a WebSocket */
    Console(HttpConfig config, Consumer<Channel> left) {
        this.guard = new ConsoleGuard(config);
        this.left = left;
    }

    /** Returns the console file at a path, or null if there is none. */
    @Nullable
    Answer file(String path, HttpHeaders headers) {
        Answer file = files.get(path, headers.containsValue(HttpHeaderNames.ACCEPT_ENCODING, "gzip", true));
        Answer foreign = file == null ? null : guard.page(headers);
        return foreign == null ? file : foreign;
    }

    /** Returns the error response if a browser requests metrics under a host name that is not allowed, or null. */
    @Nullable
    Answer foreignHost(HttpHeaders headers) {
        return guard.monitoring(headers);
    }

    /** Returns the error response if the request cannot be upgraded to a WebSocket, otherwise null. */
    @Nullable
    Answer refusal(HttpRequest request, Channel client, Frontend frontend) {
        HttpHeaders headers = request.headers();
        boolean asks = request.method().equals(HttpMethod.GET)
                && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
                && WebSocketVersion.V13
                        .toHttpHeaderValue()
                        .contentEquals(headers.get(HttpHeaderNames.SEC_WEBSOCKET_VERSION, ""));
        return asks
                ? guard.commands(headers, ClientIdentity.isLocal(client), frontend)
                : Answer.of(426, "this path is the console's WebSocket; an upgrade is required");
    }

    /** Upgrades the connection to RESP over WebSocket. The whole request must have been read. */
    void open(HttpRequest request, Channel client, Frontend frontend) {
        var whole = new DefaultFullHttpRequest(
                request.protocolVersion(),
                request.method(),
                request.uri(),
                Unpooled.EMPTY_BUFFER,
                request.headers(),
                EmptyHttpHeaders.INSTANCE);
        var _ = new WebSocketServerHandshaker13("", null, FRAMES)
                .handshake(client, whole, new DefaultHttpHeaders(), client.newPromise())
                .addListener((ChannelFutureListener) done -> {
                    if (done.isSuccess() && client.isActive()) {
                        left.accept(client);
                        client.pipeline().remove(HttpExchange.class);
                        client.pipeline().addLast(new RespFrames());
                        RespServer.join(frontend, client);
                    } else {
                        var _ = client.close();
                    }
                });
    }
}
