package dev.balsa.node.engine.module;

import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of a module type that is too large for its key's block, or that is not stored under a key yet. */
public abstract class ModuleValue extends LargeValue {
    private final ModuleType type;

    protected ModuleValue(ModuleType type, ValueSpace space) {
        super(space);
        this.type = type;
    }

    public final ModuleType type() {
        return type;
    }

    /** Returns the packed form, or null if the value is too large for it. */
    public abstract byte @Nullable [] packed();

    /**
     * Returns the words under which {@link dev.balsa.node.engine.Database#tagged} finds the key of this value. They may
     * change only within {@link dev.balsa.node.engine.ModuleKey#retag}, and a value that has any must not be packed.
     */
    public List<String> tags() {
        return List.of();
    }

    public final ModuleView view() {
        return new ModuleView(type, space.memory(), 0, 0, this);
    }

    @Override
    public final void content(Content content) {
        content.number(view().digest());
    }
}
