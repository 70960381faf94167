package dev.balsa.node.admin;

import dev.balsa.node.cluster.TopologyView;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One execution of an administration command. Used on the request's loop; a deferred reply may come from any thread.
 */
public final class AdminCall {
    private final Request request;
    private final Args args;
    private final RespWriter reply;
    private boolean later;
    private boolean takesTime;

    AdminCall(Request request, Args args) {
        this.request = request;
        this.args = args;
        this.reply = new RespWriter(256).protocol(request.protocol()).limit(HeapLimits.REPLY_BYTES);
    }

    public Request request() {
        return request;
    }

    /** Returns the arguments, which are valid until the handler returns. */
    public Args args() {
        return args;
    }

    /** Returns the writer for the handler's single reply. */
    public RespWriter reply() {
        return reply;
    }

    /** Returns argument {@code i} in lower case. */
    public String word(int i) {
        return args.text(i).toLowerCase(Locale.ROOT);
    }

    /** Returns the arguments from index {@code first} on, in lower case. */
    List<String> words(int first) {
        return IntStream.range(first, args.count()).mapToObj(this::word).toList();
    }

    /** Like {@link #later}, but the handler records the command's duration itself. */
    void takesTime() {
        later = true;
        takesTime = true;
    }

    boolean hasTakenTime() {
        return takesTime;
    }

    /** Defers the reply, which must then be passed to {@link #answer}. */
    public void later() {
        later = true;
    }

    /** Replies with the output of {@code writer} when {@code future} completes, or with an error if it fails. */
    public <T extends @Nullable Object> void answerWith(CompletableFuture<T> future, BiConsumer<RespWriter, T> writer) {
        later = true;
        var _ = future.whenComplete((value, failure) -> {
            RespWriter own = new RespWriter(256).protocol(request.protocol());
            if (failure != null) {
                own.error("ERR " + reason(failure));
            } else {
                writer.accept(own, value);
            }
            answer(own);
        });
    }

    /** Runs blocking work on its own thread, and replies with its output or, after an exception, an error. */
    public void answerFrom(Blocking work) {
        later = true;
        RespWriter own = new RespWriter(256).protocol(request.protocol());
        Thread.ofVirtual().name("admin").start(() -> {
            try {
                work.write(own);
            } catch (Exception e) {
                own.reset();
                own.error("ERR " + reason(e));
            }
            answer(own);
        });
    }

    /** Writes a reply and may block. */
    @FunctionalInterface
    public interface Blocking {
        void write(RespWriter reply) throws Exception;
    }

    /** Sends the reply of a call that was deferred with {@link #later}. May be called from any thread. */
    public void answer(RespWriter answer) {
        if (answer.isLost()) {
            answer.reset();
            answer.error(HeapLimits.REPLY_TOO_LONG);
        }
        request.reply(answer.array(), 0, answer.length());
    }

    /** Sends the handler's output, unless the reply is deferred. */
    void finish() {
        if (!later) {
            answer(reply);
        }
    }

    /** Writes Redis' error and returns true if the server has no cluster port. */
    public boolean lacksCluster(TopologyView view) {
        if (!view.clusterEnabled()) {
            reply.error("ERR This instance has cluster support disabled");
        }
        return !view.clusterEnabled();
    }

    /** Writes the error for an unknown option. */
    public void syntaxError() {
        reply.error("ERR syntax error");
    }

    /** Parses argument {@code i} as an integer. On failure, writes the error and returns null. */
    public @Nullable Long number(int i, String otherwise) {
        try {
            return Long.parseLong(args.text(i));
        } catch (NumberFormatException e) {
            reply.error("ERR " + otherwise);
            return null;
        }
    }

    /** Parses a subcommand's single, optional integer argument. On failure, writes the error and returns null. */
    @Nullable
    Long onlyNumber(long otherwise) {
        if (args.count() > 3) {
            syntaxError();
            return null;
        }
        return args.count() == 2 ? Long.valueOf(otherwise) : number(2, "value is not an integer or out of range");
    }

    /** Writes the reply to {@code <container> HELP}: {@code lines} between Redis' opening and closing lines. */
    public void help(String container, String... lines) {
        reply.array(lines.length + 3L);
        reply.simple(container + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        for (String line : lines) {
            reply.simple(line);
        }
        reply.simple("HELP");
        reply.simple("    Prints this help.");
    }

    private static String reason(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
