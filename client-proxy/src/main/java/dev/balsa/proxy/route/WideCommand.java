package dev.balsa.proxy.route;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A command whose keys belong to several groups. */
public interface WideCommand {
    /** For BALSA LEND: no key is watched. */
    List<byte[]> NO_MARKS = List.of("0".getBytes(StandardCharsets.US_ASCII));

    /** All keys that it may touch. */
    List<byte[]> keys();

    /** As it is sent to the group that runs it. */
    List<byte[]> words(int home);

    /** Whether it is refused where no memory is left. */
    boolean needsMemory();

    /** The groups that have marked keys for it. */
    default Set<Integer> marked() {
        return Set.of();
    }

    /** Of the keys that a group has marked their number, then database, key and mark of each. */
    default List<byte[]> marks(int group) {
        return NO_MARKS;
    }

    /** For what it waits when it has got nothing; null: it does not. */
    default AwaitedKeys.@Nullable Wish wish() {
        return null;
    }

    /**
     * It has come to its end.
     *
     * @param home where it has run; {@link dev.balsa.proxy.backend.SlotMap#NONE}: nowhere
     */
    default void ended(int home) {}
}
