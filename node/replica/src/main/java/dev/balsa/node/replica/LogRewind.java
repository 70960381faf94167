package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Response;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * The entry of a rewind carries the old time, so it ends every wait for that time. The entries after it carry the new
 * time. If the log refuses the rewind, they run at the old log time, as any entry with an earlier time does.
 */
/** Sets back a log time that is far ahead of the nodes' clocks. Owned by the group's loop. */
public final class LogRewind {
    /** A smaller lead is normal after a failover, and the {@link LogClock} absorbs it. */
    public static final long LEAD_MAX_MILLIS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(LogRewind.class);

    private static final CommandSpec REWIND = Objects.requireNonNull(Commands.TABLE.find(InternalCommand.REWIND.args()))
            .spec();

    private final GroupContext group;
    private final FeatureGate features;
    private final Consumer<Batch> proposer;

    /** @param proposer proposes a batch at once */
    LogRewind(GroupContext group, FeatureGate features, Consumer<Batch> proposer) {
        this.group = group;
        this.features = features;
        this.proposer = proposer;
    }

    /** Called on a leader before it proposes other entries. */
    void proposeIfNeeded() {
        long latest = group.environment.latestMillis();
        long lead = group.clock.lastMillis() - latest;
        if (lead > LEAD_MAX_MILLIS && latest > 0 && features.allows(Feature.REWIND, group.log())) {
            Batch batch = group.batches.take();
            batch.addWrite(
                    new InternalRequest(REWIND, group.loop, response -> onEnd(response, lead)),
                    InternalCommand.REWIND.args(latest));
            proposer.accept(batch);
            group.clock.beginRewind(latest);
        }
    }

    private void onEnd(Response response, long leadMillis) {
        group.clock.endRewind();
        if (response instanceof Response.Reply) {
            LOG.warn("group {}: the log time was {} ms ahead of the clocks, and was set back", group.name, leadMillis);
        } else {
            group.clock.applied(group.runner.logMillis());
        }
    }
}
