package dev.balsa.node.type.jsonpath;

import dev.balsa.node.engine.module.ModuleException;
import java.util.function.LongConsumer;

/**
 * Limits the work of one command's paths. Steps depend on the content of a document and never on its layout, so a
 * command ends at the same point on every replica. Owned by one thread.
 */
public final class Budget {
    private static final int STEPS_MAX = 20_000_000;
    /** The steps for a node that is selected, and so stays on the heap. */
    private static final int SELECTED_STEPS = 18;

    private static final int SELECTED_BYTES = 120;

    private final LongConsumer heapCheck;
    private long steps;
    private long selected;

    /** @param heapCheck receives the size of the selected nodes, and throws if that is too much */
    public Budget(LongConsumer heapCheck) {
        this.heapCheck = heapCheck;
    }

    void select() {
        spend(SELECTED_STEPS);
        heapCheck.accept(++selected * SELECTED_BYTES);
    }

    public void spend(long more) {
        steps += more;
        if (steps > STEPS_MAX) {
            throw ModuleException.limit("ERR the JSON path needs more than " + STEPS_MAX
                    + " steps: select fewer values, or use fewer wildcards and descendant segments");
        }
    }
}
