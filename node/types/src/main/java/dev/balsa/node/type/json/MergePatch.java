package dev.balsa.node.type.json;

import java.util.function.IntConsumer;

/** JSON Merge Patch (RFC 7396), as changes to the members that the patch names. Stateless. */
public final class MergePatch {
    private static final int MEMBER_STEPS = 10;
    private static final int BYTES_PER_STEP = 64;

    private MergePatch() {}

    /**
     * Records the changes that merge a patch into a node.
     *
     * @param work is told the steps, which add up if there are many targets
     */
    public static void apply(Node target, JsonValue patch, IntConsumer work) {
        if (patch.type() != JsonValue.Type.OBJECT || target.value().type() != JsonValue.Type.OBJECT) {
            work.accept((patch.end() - patch.at()) / BYTES_PER_STEP);
            target.change().replace(withoutNulls(patch));
            return;
        }
        Entries existing = target.value().entries();
        for (Entries members = patch.entries(); members.next(); ) {
            work.accept(MEMBER_STEPS);
            boolean removes = members.value().type() == JsonValue.Type.NULL;
            boolean found = existing.find(members.name());
            if (found && removes) {
                target.child(existing).change().remove();
            } else if (found) {
                apply(target.child(existing), members.value(), work);
            } else if (!removes) {
                target.change().addMember(members.name(), withoutNulls(members.value()));
            }
        }
    }

    /** Returns the result of merging a patch into nothing. */
    public static JsonValue withoutNulls(JsonValue patch) {
        if (patch.type() != JsonValue.Type.OBJECT) {
            return patch;
        }
        Packer packer = new Packer(patch.end() - patch.at());
        copyWithoutNulls(patch, packer);
        return packer.value();
    }

    private static void copyWithoutNulls(JsonValue object, Packer to) {
        int mark = to.open(Tag.OBJECT);
        for (Entries members = object.entries(); members.next(); ) {
            if (members.value().type() == JsonValue.Type.OBJECT) {
                members.copyHead(to);
                copyWithoutNulls(members.value(), to);
            } else if (members.value().type() != JsonValue.Type.NULL) {
                members.copy(to);
            }
        }
        to.close(mark);
    }
}
