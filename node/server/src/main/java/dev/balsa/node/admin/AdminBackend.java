package dev.balsa.node.admin;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.metrics.CommandStats;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the commands that concern the node rather than its keys. Immutable; runs each command on its request's loop.
 */
public final class AdminBackend implements Backend {
    private static final Logger LOG = LoggerFactory.getLogger(AdminBackend.class);

    private final Map<String, AdminRow> rows = new HashMap<>();
    private final Set<String> containers = new HashSet<>();
    private final CommandStats stats;

    public AdminBackend(Collection<List<AdminRow>> tables, CommandStats stats) {
        this.stats = stats;
        for (List<AdminRow> table : tables) {
            for (AdminRow row : table) {
                if (rows.put(row.name(), row) != null || Commands.TABLE.specs().find(row.name()) == null) {
                    throw new IllegalArgumentException("duplicate handler or unknown command: " + row.name());
                }
                int bar = row.name().indexOf('|');
                if (bar > 0) {
                    containers.add(row.name().substring(0, bar));
                }
            }
        }
    }

    /** Returns whether this backend serves a lower-case name: a command, {@code container|sub}, or a container. */
    public boolean serves(String name) {
        return rows.containsKey(name) || containers.contains(name);
    }

    /** Returns the names of all commands and subcommands served. */
    public Set<String> names() {
        return Set.copyOf(rows.keySet());
    }

    /** Runs a command of the node itself, from any thread. The reply may be an error. */
    public CompletableFuture<byte[]> ask(EventLoop loop, Args command) {
        CommandSpec spec = Objects.requireNonNull(Commands.TABLE.find(command)).spec();
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        loop.execute(() -> submit(
                new InternalRequest(spec, loop, response -> reply.complete(((Response.Reply) response).bytes())),
                command));
        return reply;
    }

    /** WAIT and WAITAOF poll for the unblock flag themselves. */
    @Override
    public boolean unblock(Request request) {
        return true;
    }

    @Override
    public void submit(Request request, Args args) {
        long from = System.nanoTime();
        // The request may be reused once it is answered, so the fields needed afterwards are read now.
        CommandSpec spec = request.spec();
        long clientId = request.clientId();
        AdminCall call = new AdminCall(request, args);
        String name = args.text(0).toLowerCase(Locale.ROOT);
        if (containers.contains(name) && args.count() > 1) {
            name = name + "|" + args.text(1).toLowerCase(Locale.ROOT);
        }
        AdminRow row = rows.get(name);
        Command command = Commands.TABLE.find(args);
        try {
            if (row != null && command != null && command.spec().accepts(args.count())) {
                row.body().run(call);
            } else if (command != null && !command.isServedElsewhere() && args.count() == 2 && args.is(1, "HELP")) {
                // HELP of a container whose other subcommands have keys. HELP has none, so it is routed here.
                Commands.TABLE.help(name, call.reply());
            } else {
                refuse(call, name, row != null || args.count() == 1);
            }
        } catch (RuntimeException e) {
            // A failing handler must not bring down the node.
            LOG.error("{} failed", name, e);
            call.reply().reset();
            call.reply().error("ERR internal error in '" + name + "': " + e);
        }
        call.finish();
        if (!call.hasTakenTime()) {
            stats.ran(spec, clientId, args, System.nanoTime() - from);
        }
    }

    private static void refuse(AdminCall call, String name, boolean known) {
        String refusal = Commands.TABLE.refusal(call.args());
        if (refusal != null) {
            call.reply().error(refusal);
        } else if (known) {
            call.reply().error("ERR wrong number of arguments for '" + name + "' command");
        } else if (name.indexOf('|') > 0) {
            call.reply()
                    .error("ERR unknown subcommand '" + shortened(call.args().text(1)) + "'. Try "
                            + call.args().text(0).toUpperCase(Locale.ROOT) + " HELP.");
        } else {
            call.reply().error("ERR unknown command '" + shortened(call.args().text(0)) + "'");
        }
    }

    private static String shortened(String text) {
        return text.length() > 128 ? text.substring(0, 128) : text;
    }
}
