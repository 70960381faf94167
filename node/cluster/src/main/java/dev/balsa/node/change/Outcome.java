package dev.balsa.node.change;

import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.stream.Stream;

/** The reply of {@link ClusterAdmin}. Programs use the codes and numbers; the sentences are for operators. */
public sealed interface Outcome {
    /**
     * What a change does, or would do.
     *
     * @param changes false if the change was already in effect
     */
    record Plan(boolean changes, List<String> lines, List<String> warnings) implements Outcome {
        static Plan of(String line) {
            return new Plan(true, List.of(line), List.of());
        }

        /** @param otherwise the line of a plan without steps */
        static Plan of(List<String> steps, String otherwise) {
            return steps.isEmpty() ? unchanged(otherwise) : new Plan(true, steps, List.of());
        }

        static Plan unchanged(String line) {
            return new Plan(false, List.of(line), List.of());
        }

        static Plan nothingToDo(String reason) {
            return unchanged("nothing to do: " + reason);
        }
    }

    /**
     * How far the controllers have carried out a change.
     *
     * @param detail what remains to be done
     * @param steps the remaining slots or groups
     * @param bytes an estimate of the data that remains to be copied
     * @param mapEpoch if the change is done, the epoch of a map that shows it
     */
    record Progress(boolean done, String detail, long steps, long bytes, long mapEpoch) implements Outcome {
        static Progress done(ClusterMap map) {
            return new Progress(true, "", 0, 0, map.epoch());
        }

        static Progress pending(String detail, long steps, long bytes) {
            return new Progress(false, detail, steps, bytes, 0);
        }
    }

    /**
     * The encoding of a {@link Refusal}.
     *
     * @param code text, because a newer release may have more codes
     */
    record Refused(String code, String subject, String message) implements Outcome {}

    /** @throws Refusal if that is the outcome */
    default <T extends Outcome> T expect(Class<T> type) {
        if (this instanceof Refused(String code, String subject, String message)) {
            throw new Refusal(
                    Stream.of(Refusal.Code.values())
                            .filter(known -> known.name().equals(code))
                            .findAny()
                            .orElse(Refusal.Code.REJECTED),
                    subject,
                    message);
        }
        return type.cast(this);
    }
}
