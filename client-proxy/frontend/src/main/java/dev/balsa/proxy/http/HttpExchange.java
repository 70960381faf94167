package dev.balsa.proxy.http;

import dev.balsa.proxy.frontend.Frontend;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP connection, which handles one request at a time. A client that does not send a complete request or read the
 * response in time is disconnected. Owned by the port's event loop.
 */
final class HttpExchange extends SimpleChannelInboundHandler<HttpObject> {
    private static final int FIRST_REQUEST_SECONDS = 10;
    private static final int NEXT_REQUEST_SECONDS = 75;
    private static final int ANSWER_SECONDS = 10;
    private static final int LATE_SECONDS = 5;
    private static final Answer LATE = Answer.of(503, "timeout: no metrics or status within " + LATE_SECONDS + " s");

    private static final String CONTENT_POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; "
            + "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final Pages pages;
    private final Console console;
    private @Nullable Future<?> deadline;
    private @Nullable HttpRequest socket;
    private boolean answering;

    HttpExchange(Pages pages, Console console) {
        this.pages = pages;
        this.console = console;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        closeAfter(ctx, FIRST_REQUEST_SECONDS);
    }

    private void closeAfter(ChannelHandlerContext ctx, int seconds) {
        stopWaiting();
        deadline = ctx.executor()
                .schedule(
                        () -> {
                            var _ = ctx.close();
                        },
                        seconds,
                        TimeUnit.SECONDS);
    }

    private void stopWaiting() {
        Future<?> running = deadline;
        if (running != null) {
            running.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
        if (!(message instanceof HttpRequest request)) {
            HttpRequest asked = socket;
            if (message instanceof LastHttpContent && asked != null) {
                socket = null;
                openSocket(ctx, asked);
            }
            // Request bodies are ignored.
            return;
        }
        if (answering) {
            // Pipelining is not supported; monitoring clients do not use it.
            var _ = ctx.close();
            return;
        }
        answering = true;
        closeAfter(ctx, ANSWER_SECONDS);
        Throwable wrong = request.decoderResult().cause();
        if (wrong != null) {
            answer(ctx, request, malformed(wrong), false);
        } else if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            answer(ctx, request, Answer.of(405, "only GET and HEAD are allowed"), false);
        } else {
            get(ctx, request, request.uri().split("\\?", 2)[0]);
        }
    }

    private void get(ChannelHandlerContext ctx, HttpRequest request, String path) {
        boolean lasting = HttpUtil.isKeepAlive(request) && !hasBody(request);
        Answer file = console.file(path, request.headers());
        if (file != null) {
            answer(ctx, request, file, lasting);
        } else if (path.equals(Console.SOCKET)) {
            socket = request;
        } else {
            Pages.Visitor visitor = new Pages.Visitor(
                    request.headers().get(HttpHeaderNames.AUTHORIZATION),
                    address(ctx),
                    ctx.channel(),
                    console.foreignHost(request.headers()));
            var _ = pages.get(path, new QueryStringDecoder(request.uri()).rawQuery(), visitor)
                    .copy()
                    .completeOnTimeout(LATE, LATE_SECONDS, TimeUnit.SECONDS)
                    .whenCompleteAsync(
                            (answer, failure) -> answer(
                                    ctx, request, failure == null ? answer : Answer.of(500, "internal error"), lasting),
                            ctx.executor());
        }
    }

    private void openSocket(ChannelHandlerContext ctx, HttpRequest request) {
        Frontend frontend = pages.frontend();
        Answer refusal = frontend == null
                ? Answer.of(503, "this process is not serving clients")
                : console.refusal(request, ctx.channel(), frontend);
        if (refusal != null || frontend == null) {
            answer(ctx, request, Objects.requireNonNull(refusal), false);
        } else {
            console.open(request, ctx.channel(), frontend);
        }
    }

    private static Answer malformed(Throwable wrong) {
        return wrong instanceof TooLongHttpLineException
                ? Answer.of(414, "the URL is too long")
                : wrong instanceof TooLongHttpHeaderException
                        ? Answer.of(431, "the headers are too long")
                        : Answer.of(400, "malformed HTTP request");
    }

    private static boolean hasBody(HttpRequest request) {
        return HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0;
    }

    private static String address(ChannelHandlerContext ctx) {
        return ctx.channel().remoteAddress() instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : "?:0";
    }

    private void answer(ChannelHandlerContext ctx, HttpRequest request, Answer answer, boolean lasting) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status()),
                Unpooled.wrappedBuffer(answer.body()));
        HttpHeaders headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, answer.type());
        headers.set(HttpHeaderNames.CONTENT_LENGTH, answer.body().length);
        headers.set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
        headers.set("x-content-type-options", "nosniff");
        headers.set("referrer-policy", "no-referrer");
        headers.set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_POLICY);
        if (answer.packed()) {
            headers.set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        switch (answer.status()) {
            case 401 -> headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"balsa\", charset=\"UTF-8\"");
            case 405 -> headers.set(HttpHeaderNames.ALLOW, "GET, HEAD");
            case 426 -> headers.set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET);
            default -> {
                // No additional headers.
            }
        }
        HttpUtil.setKeepAlive(response, lasting);
        if (lasting && !request.protocolVersion().isKeepAliveDefault()) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        var _ = ctx.writeAndFlush(response).addListener((ChannelFutureListener) written -> {
            answering = false;
            if (lasting && written.isSuccess()) {
                closeAfter(ctx, NEXT_REQUEST_SECONDS);
            } else {
                var _ = ctx.close();
            }
        });
    }

    /** Called when the connection is upgraded to a WebSocket. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        stopWaiting();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopWaiting();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // The client disconnected or uses another protocol.
        var _ = ctx.close();
    }
}
