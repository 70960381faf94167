package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Answers;
import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.workload.Marks.Mark;
import java.util.List;

/**
 * A workload of arbitrary scripts and transactions that each leave a mark. Each must get a reply, and its mark must
 * persist exactly once. A script that has been rolled back must leave none.
 */
abstract class MarkingWorkload implements HeavyWorkload {
    final Marks marks;

    /** @param tag the hash tag of the keys that hold marks */
    MarkingWorkload(String tag) {
        marks = new Marks(tag);
    }

    /**
     * Returns an operation for a script that leaves its mark first, so that the mark is there even if the script fails.
     */
    static Operation marking(Mark mark, String... command) {
        return new Operation("add", mark.value(), client -> {
            AnyCommand.send(client, command);
            return mark.value();
        });
    }

    @Override
    public List<Operation> last() {
        return marks.readAll();
    }

    @Override
    public Checker checker() {
        return new Answers(Marks.checker());
    }
}
