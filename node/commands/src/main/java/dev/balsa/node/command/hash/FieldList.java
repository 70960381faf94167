package dev.balsa.node.command.hash;

import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * The position of {@code FIELDS numfields ...} among other options, which may precede or follow it. Immutable.
 *
 * @param first the index of the first field
 * @param end the index after the last field or value
 * @param conditionAt the index of NX, XX, GT or LT in the HEXPIRE family; 0 if there is none
 */
record FieldList(int first, int end, int conditionAt) {
    static boolean isCondition(Args args, int i) {
        return args.is(i, "NX") || args.is(i, "XX") || args.is(i, "GT") || args.is(i, "LT");
    }

    /** Parses the arguments of the HEXPIRE family after the time; returns null if they are invalid. */
    static @Nullable FieldList ofExpire(Args args) {
        int first = 0;
        int end = 0;
        int conditionAt = 0;
        for (int i = 3; i < args.count(); i++) {
            if (isCondition(args, i) && (conditionAt == 0 || args.text(i).equalsIgnoreCase(args.text(conditionAt)))) {
                conditionAt = i;
            } else if (first == 0
                    && args.is(i, "FIELDS")
                    && i + 1 < args.count()
                    && args.number(i + 1) > 0
                    && args.number(i + 1) <= args.count() - i - 2) {
                first = i + 2;
                end = first + (int) args.number(i + 1);
                i = end - 1;
            } else {
                return null;
            }
        }
        return first == 0 ? null : new FieldList(first, end, conditionAt);
    }
}
