package dev.balsa.node.replica;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.state.ReplicaState;
import java.util.ArrayList;
import java.util.List;

/** Lets several follow what becomes of one group's data. Owned by the group's loop. */
public final class ApplyListeners {
    private final EntryRunner runner;
    private final List<ApplyListener> all = new ArrayList<>();

    ApplyListeners(EntryRunner runner) {
        this.runner = runner;
    }

    /** Nothing happens if it follows already. Between two entries. */
    public void add(ApplyListener one) {
        if (!all.contains(one)) {
            all.add(one);
            install();
        }
    }

    public void remove(ApplyListener one) {
        if (all.remove(one)) {
            install();
        }
    }

    private void install() {
        ApplyListener now = all.isEmpty() ? null : all.getFirst();
        for (int i = 1; now != null && i < all.size(); i++) {
            now = new Both(now, all.get(i));
        }
        runner.applyListener(now);
    }

    /** Each has the other run the command. */
    private record Both(ApplyListener first, ApplyListener second) implements ApplyListener {
        @Override
        public void run(Command command, Call call) {
            first.run(new Command(command.spec(), command.word(), inner -> second.run(command, inner),
                    command.subcommands(), command.refusal(), command.events(), command.export(),
                    command.runsScript(), command.requires()), call);
        }

        @Override
        public void removed(int database, byte[] key) {
            first.removed(database, key);
            second.removed(database, key);
        }

        @Override
        public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
            first.fieldsExpired(database, key, fields);
            second.fieldsExpired(database, key, fields);
        }

        @Override
        public void entryEnds(ReplicaState state) {
            first.entryEnds(state);
            second.entryEnds(state);
        }

        @Override
        public void replaced() {
            first.replaced();
            second.replaced();
        }
    }
}
