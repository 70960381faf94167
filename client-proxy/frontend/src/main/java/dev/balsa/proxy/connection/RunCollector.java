package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.route.RunCommands;
import org.jspecify.annotations.Nullable;

/**
 * Finds the runs in a connection's input. A run ends before any command that needs more than its group: one that is
 * invalid, denied, redirected or not plain. Such a command takes the general path, as do all commands of a connection
 * in a special state. Owned by the connection's event loop.
 */
final class RunCollector {
    /** Below every limit on the size of a request, and the size of a read from a socket. */
    private static final int BYTES_MAX = 64 << 10;

    private final Connection client;
    private final Frontend frontend;
    private final Session session;
    private final Router router;
    private final ReplyQueue answers;

    /** The commands of a run, and their group. */
    record Found(RunCommands commands, int group) {}

    RunCollector(Connection client, Router router, ReplyQueue answers) {
        this.client = client;
        this.frontend = client.frontend();
        this.session = client.session();
        this.router = router;
        this.answers = answers;
    }

    /** Returns the run that begins with the command at {@code from}, or null if it would have fewer than two. */
    @Nullable
    Found collect(RespDecoder decoder, Args first, byte[] array, int from, int to) {
        CommandIndex commands = frontend.commands();
        CommandEntry begins = commands.find(first);
        if (begins == null || !begins.isPlain() || isInSpecialState()) {
            return null;
        }
        RunCommands.Builder run = client.loop().runBuilder();
        Args args = client.loop().runArgs();
        int end = from + Math.min(to - from, BYTES_MAX);
        int sizeMax = Math.min(Run.SIZE_MAX, answers.room());
        int group = 0;
        boolean writes = false;
        boolean mayMix = false;
        for (int at = from; run.size() < sizeMax && decoder.tryDecodeWhole(array, at, end, args); at = args.end()) {
            CommandEntry entry = commands.find(args);
            if (entry == null || !isPlain(entry, args)) {
                break;
            }
            int of = router.groupOf(entry, args);
            if (of < 0 || router.hasMovedOn()) {
                break;
            }
            if (run.size() == 0) {
                group = of;
                writes = entry.writes();
                // A write waits for the reads that it could overtake, which are those that follow no write.
                mayMix = !session.readOnly() && (writes || answers.submissions().hasWrites(group));
            } else if (of != group || entry.writes() != writes && !mayMix) {
                break;
            }
            run.add(entry, args, router.slot());
        }
        return run.size() < 2 ? null : new Found(run.build(commands, array), group);
    }

    private boolean isInSpecialState() {
        Tracking tracking = client.trackingOrNull();
        return !session.isUsual()
                || session.replies() != Session.Replies.ON
                || tracking != null && tracking.isOn()
                || !frontend.monitors().none()
                || frontend.pause().active()
                || client.execution().pause().isPostponed()
                || router.isBusy();
    }

    private boolean isPlain(CommandEntry entry, Args args) {
        return entry.isPlain()
                && entry.spec().accepts(args.count())
                && session.account().user().check(entry, args, session.database()) == null;
    }
}
