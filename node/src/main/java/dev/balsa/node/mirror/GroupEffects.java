package dev.balsa.node.mirror;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.shared.SlotStates;
import dev.balsa.node.export.EffectOutput;
import dev.balsa.node.export.Effects;
import dev.balsa.node.replication.GroupOnlookers;
import dev.balsa.node.replication.HostedGroup;
import dev.balsa.node.replication.Onlooker;
import dev.balsa.node.takeover.SlotsEmptied;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings what a group's entries do into the stream. Owned by the group's loop. */
final class GroupEffects extends EffectOutput implements Onlooker {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEffects.class);

    private static final long PAYLOAD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    private final HostedGroup group;
    private final GroupOnlookers onlookers;
    private final EffectStream stream;
    private final boolean alone;
    private final boolean first;
    private final RespWriter text = new RespWriter(16 << 10);
    private final Effects effects = new Effects(this);
    private boolean untold;
    private boolean emptied;
    private int slotsVersion;

    /**
     * @param alone whether there is no other group
     * @param first whether this one tells of what all groups have, functions
     */
    GroupEffects(HostedGroup group, EffectStream stream, boolean alone, boolean first) {
        this.group = group;
        this.onlookers = group.slots().onlookers();
        this.stream = stream;
        this.alone = alone;
        this.first = first;
    }

    /** A view of the group; what it writes from there on is held. Fails if it cannot be now. Any thread. */
    CompletableFuture<HostedGroup.View> view() {
        return group.view(() -> {
            send();
            forgetDatabase();
            stream.hold(this);
            slotsVersion = group.slots().keyspace().slots().version();
            stream.begin(this, group.slots().runner().appliedIndex());
            onlookers.add(this);
        });
    }

    /** Completes, with the last index, when the stream has been told of all that is committed by now. Any thread. */
    CompletableFuture<Long> catchUp() {
        return group.newestMap().thenApplyAsync(_ -> {
            long last = group.slots().runner().appliedIndex();
            stream.told(this, last);
            return last;
        }, group.slots().loop());
    }

    int id() {
        return group.spec().id();
    }

    /** Nobody needs it any more. Any thread. */
    void end() {
        group.slots().loop().execute(() -> onlookers.remove(this));
    }

    @Override
    protected RespWriter next() {
        return text;
    }

    /** With several groups a follower would lose the keys of the others with a FLUSHALL of one. */
    @Override
    protected boolean takes(Command command) {
        String name = command.spec().name();
        if (alone) {
            return true;
        }
        if (name.equals("swapdb")) {
            untold = true;
            return false;
        }
        return first || !name.startsWith("function|") && !name.startsWith("script|");
    }

    /** No follower is worth the heap that this node needs: they get a new copy, which goes by a file. */
    @Override
    protected void payload(long bytes) {
        if (bytes > PAYLOAD_BYTES_MAX) {
            throw new IllegalStateException("a value of " + bytes + " bytes would have to be sent as a whole");
        }
    }

    @Override
    protected void failed(RuntimeException bug) {
        LOG.error("what a command did cannot be told to those who follow", bug);
        untold = true;
    }

    @Override
    public void run(Command command, Call call) {
        String name = command.spec().name();
        if (alone || !name.equals("flushall") && !name.equals("flushdb")) {
            effects.run(command, call);
            return;
        }
        int from = call.reply().length();
        command.body().run(call);
        if (call.reply().isLost() || call.reply().array()[from] != '-') {
            emptied = true;
            text.array(2);
            text.bulk("PING");
            text.bulk(SlotsEmptied.text(name.equals("flushall") ? SlotsEmptied.ALL : call.databaseIndex(),
                    slots()));
        }
    }

    private List<SlotRange> slots() {
        SlotStates now = group.slots().keyspace().slots();
        return now.version() == 0 ? group.spec().slots() : ClusterMap.ranges(now.held());
    }

    @Override
    public void removed(int database, byte[] key) {
        effects.removed(database, key);
    }

    @Override
    public void entryEnds(Keyspace keyspace) {
        effects.deaths(keyspace);
        send();
        if (keyspace.slots().version() != slotsVersion) {
            // What another group does with these keys may come here before the end of what this one did.
            slotsVersion = keyspace.slots().version();
            stream.restart("slots have moved from group to group");
        }
    }

    @Override
    public void replaced() {
        text.reset();
        stream.restart("this node has loaded a snapshot");
    }

    private void send() {
        if (effects.takeTorn() || untold) {
            untold = false;
            text.reset();
            stream.restart("a command was run of which it cannot be told");
        } else {
            // Its own index is known when the next one ends.
            stream.append(this, text, group.slots().runner().appliedIndex());
            // Whoever goes on behind an entry must know the database.
            if (text.length() > 0 && (!alone || stream.isStoodBy())) {
                forgetDatabase();
            }
            text.reset();
            if (emptied) {
                emptied = false;
                stream.emptied();
            }
        }
    }
}
