package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.script.ScriptCalls;
import java.util.concurrent.TimeUnit;

/** Holds back the commands of a connection during CLIENT PAUSE. Owned by the connection's event loop. */
final class PauseGate {
    /** CLIENT UNPAUSE takes effect within this time. */
    private static final long POLL_MILLIS = 100;

    private final Connection client;
    private final Frontend frontend;
    private final Router router;
    private final ScriptCalls scripts;
    private final QueuedCommands queue;
    private final ReadingFunctions functions;
    private volatile boolean postponed;

    PauseGate(Connection client, Router router, ScriptCalls scripts, QueuedCommands queue) {
        this.client = client;
        this.frontend = client.frontend();
        this.router = router;
        this.scripts = scripts;
        this.queue = queue;
        this.functions = new ReadingFunctions(client, router);
    }

    /** Returns whether the command must wait for the end of the pause. If so, a retry is scheduled. */
    boolean holds(CommandEntry entry, Args args) {
        boolean isActive = frontend.pause().active();
        return (isActive || postponed) && holds(isActive && mayWrite(entry, args));
    }

    boolean holds(boolean mayWrite) {
        long left = frontend.pause().millisLeft(mayWrite, client.session().isFrontend());
        if (left > 0) {
            var _ = client.loop()
                    .loop()
                    .schedule(client::markDirty, Math.min(left, POLL_MILLIS), TimeUnit.MILLISECONDS);
        }
        postponed(left > 0);
        return left > 0;
    }

    private void postponed(boolean now) {
        if (now != postponed) {
            postponed = now;
            frontend.clients().blocked(now ? 1 : -1);
        }
    }

    /** True if the next command is waiting for the end of CLIENT PAUSE. May be called on any thread. */
    boolean isPostponed() {
        return postponed;
    }

    /** Returns whether CLIENT PAUSE WRITE applies to the command. */
    boolean mayWrite(CommandEntry entry, Args args) {
        if (entry.name().equals("exec")) {
            return queue.mayWrite();
        }
        boolean writes = switch (entry.name()) {
            case "pfcount", "publish", "spublish" -> true;
            // Script sources do not count as data.
            case "script|flush", "script|load" -> false;
            default -> entry.spec().isWrite() || entry.spec().has(CommandFlag.MAY_REPLICATE);
        };
        return writes && !(entry.runsScript() && isDeclaredReadOnly(entry, args));
    }

    private boolean isDeclaredReadOnly(CommandEntry entry, Args args) {
        int group = router.groupOf(entry, args);
        if (group < 0 || entry.spec().isReadOnly()) {
            return entry.spec().isReadOnly();
        }
        if (entry.name().equals("fcall")) {
            return frontend.pause().active() && functions.has(args.text(1), group);
        }
        return scripts.mayGo(entry, args, group) && scripts.reading(entry, args) != null;
    }

    /** Called when the connection is closed. */
    void close() {
        postponed(false);
    }
}
