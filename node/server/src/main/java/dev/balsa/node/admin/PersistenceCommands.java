package dev.balsa.node.admin;

import dev.balsa.node.health.HealthQuery;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SAVE, BGSAVE, LASTSAVE and SHUTDOWN apply to this node's dump, as in Redis. BGREWRITEAOF makes every local replica
 * replace its log by a snapshot. Immutable.
 *
 * @param savePoints the value of {@code save}
 */
record PersistenceCommands(NodeState node, Supplier<String> savePoints, HealthQuery health) {
    private static final Logger LOG = LoggerFactory.getLogger(PersistenceCommands.class);
    private static final Set<String> SHUTDOWN_OPTIONS =
            Set.of("nosave", "save", "now", "force", "safe", "failover", "abort");

    List<AdminRow> table() {
        return List.of(
                new AdminRow("save", this::save),
                new AdminRow("bgsave", this::bgSave),
                new AdminRow("bgrewriteaof", this::bgRewriteAof),
                new AdminRow("lastsave", this::lastSave),
                new AdminRow("shutdown", this::shutdown));
    }

    private boolean saving() {
        return node.dump().runningSinceMillis() != 0;
    }

    // SAVE
    private void save(AdminCall call) {
        call.answerWith(
                node.catchUp()
                        .exceptionally(_ -> {
                            throw new IllegalStateException(
                                    "a group has no quorum, so the dump could lack acknowledged writes: retry, or see"
                                            + " 'balsa status'. BGSAVE writes the data that this node has applied");
                        })
                        .thenCompose(_ -> node.save()),
                (reply, _) -> reply.ok());
    }

    // BGSAVE [SCHEDULE | CANCEL]
    private void bgSave(AdminCall call) {
        boolean schedule = call.args().count() == 2 && call.args().is(1, "SCHEDULE");
        if (call.args().count() == 2 && call.args().is(1, "CANCEL")) {
            if (node.cancelSave()) {
                call.reply().simple("Background saving cancelled");
            } else {
                call.reply().error("ERR Background saving is currently not in progress or scheduled");
            }
        } else if (call.args().count() > 1 && !schedule) {
            call.syntaxError();
        } else if (saving() && !schedule) {
            call.reply().error("ERR Background save already in progress");
        } else {
            String begun = saving() ? "Background saving scheduled" : "Background saving started";
            var _ = node.save();
            call.reply().simple(begun);
        }
    }

    // BGREWRITEAOF
    private void bgRewriteAof(AdminCall call) {
        if (node.groups().stream().anyMatch(group -> group.saved().runningSinceMillis() != 0)) {
            call.reply().error("ERR Background append only file rewriting already in progress");
            return;
        }
        logFailure(node.rewriteLogs());
        call.reply().simple("Background append only file rewriting started");
    }

    private static void logFailure(CompletableFuture<Void> save) {
        var _ = save.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.warn("BGREWRITEAOF failed: {}", failure.toString());
            }
        });
    }

    // LASTSAVE
    private void lastSave(AdminCall call) {
        call.reply().integer(node.dump().lastMillis() / 1000);
    }

    // SHUTDOWN [NOSAVE|SAVE] [NOW] [FORCE] [SAFE] [FAILOVER] [ABORT]
    private void shutdown(AdminCall call) {
        List<String> options = call.words(1);
        if (!SHUTDOWN_OPTIONS.containsAll(options)
                || options.contains("save") && options.contains("nosave")
                || options.contains("abort") && options.size() > 1) {
            call.syntaxError();
        } else if (options.contains("abort")) {
            call.reply().error("ERR No shutdown in progress.");
        } else if (options.contains("safe")
                && !options.contains("force")
                && node.map().nodes().size() > 1) {
            call.later();
            var _ = health.verdict().whenComplete((verdict, failure) -> {
                if (failure == null && verdict.tolerance() > 0) {
                    stop(call, options);
                } else {
                    call.answer(error("ERR SHUTDOWN SAFE refused: a group could lose its quorum; see 'balsa status'"));
                }
            });
        } else {
            stop(call, options);
        }
    }

    /** On success there is no reply: as with Redis, the client sees its connection close. */
    private void stop(AdminCall call, List<String> options) {
        LOG.info("SHUTDOWN by client {}", call.request().clientId());
        call.later();
        boolean now = options.contains("now") && !options.contains("failover");
        boolean save = options.contains("save");
        if (save || !options.contains("nosave") && dumpIsDue()) {
            saveAndStop(call, now, options.contains("force") || !save);
        } else {
            node.shutdown(now);
        }
    }

    private static RespWriter error(String line) {
        RespWriter reply = new RespWriter(128);
        reply.error(line);
        return reply;
    }

    /** As in Redis, a shutdown writes the dump if save points are configured. */
    private boolean dumpIsDue() {
        return !savePoints.get().isEmpty() && node.changesSinceDump() > 0;
    }

    /** @param anyway true to stop even if the dump fails; the log has all data */
    private void saveAndStop(AdminCall call, boolean now, boolean anyway) {
        var _ = node.saveLast().whenComplete((_, failure) -> {
            if (failure == null || anyway) {
                node.shutdown(now);
            } else {
                call.answer(error("ERR Errors trying to SHUTDOWN. Check logs."));
            }
        });
    }
}
