package dev.balsa.node.replica;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import java.util.ArrayList;
import java.util.List;

/** Moves values from the disk tier to memory without a request, and without blocking. Owned by the group's loop. */
final class Warming {
    private final GroupContext group;
    private boolean loading;

    Warming(GroupContext group) {
        this.group = group;
    }

    boolean isIdle() {
        return !loading;
    }

    /** Loads as many of the values as one {@link Fetch} takes, unless the previous ones are still being read. */
    void load(List<KeyName> keys) {
        if (loading || group.isClosed()) {
            return;
        }
        Fetch fetch = new Fetch(group.runner.keyspace());
        List<KeyName> cold = new ArrayList<>();
        for (KeyName name : keys) {
            if (fetch.tryAdd(name.database(), name.key(), 0, name.key().length)) {
                cold.add(name);
            }
        }
        if (!cold.isEmpty()) {
            loading = true;
            fetch.start(() -> group.applied.execute(() -> keep(cold)));
        }
    }

    private void keep(List<KeyName> keys) {
        loading = false;
        if (group.isClosed()) {
            return;
        }
        Keyspace keyspace = group.runner.keyspace();
        for (KeyName name : keys) {
            Database database = keyspace.database(name.database());
            keyspace.tier().recall(database, name.key());
        }
        group.background.wake();
    }
}
