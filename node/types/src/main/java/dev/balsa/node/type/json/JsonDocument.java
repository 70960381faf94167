package dev.balsa.node.type.json;

import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleView;
import org.jspecify.annotations.Nullable;

/**
 * The document of a key, opened for one command. Changes become visible with {@link #commit}, and {@link #close}
 * discards those that were not committed. Owned by the engine thread.
 */
public final class JsonDocument implements AutoCloseable {
    private final ModuleKey key;
    private @Nullable RopeWriter ropes;
    /** Null until it is needed, because replacing a document does not read it. */
    private @Nullable Node root;

    private long textBytes;
    /** Whether the root is derived from the key's rope, and shares its nodes. */
    private boolean sharesNodes;

    private boolean changed;

    public JsonDocument(ModuleKey key) {
        this.key = key;
    }

    public static JsonValue rootOf(ModuleView view) {
        return view.large() instanceof LargeDocument large ? large.root() : new JsonValue(view.bytes(), 0);
    }

    public boolean exists() {
        return changed || key.exists();
    }

    /** Returns the root of a document that exists. */
    public Node root() {
        if (root == null) {
            ModuleView view = key.view();
            root = Node.root(rootOf(view));
            sharesNodes = view.large() != null;
            textBytes = view.large() == null ? 0 : view.large().size();
        }
        return root;
    }

    private RopeWriter ropes() {
        if (ropes == null) {
            ropes = new RopeWriter(key.space());
        }
        return ropes;
    }

    /** Replaces the whole document with a packed value. The keyspace frees the old one incrementally. */
    public void replace(JsonValue value) {
        close();
        sharesNodes = false;
        if (value.end() - value.at() <= Rope.PACKED_MAX_BYTES) {
            setRoot(value);
            return;
        }
        textBytes = TextSize.of(value);
        checkSize(textBytes);
        Packer rope = new Packer(0);
        ropes().store(value, rope);
        setRoot(rope.value());
    }

    /** Applies the changes that were recorded at the nodes. Those nodes are invalid afterwards. */
    public void apply() {
        Change change = root().change();
        JsonValue value = root().value();
        key.account().requireHeap(change.addedBytes());
        key.account().charge(change.addedBytes());
        if (!change.isPending()) {
            root = Node.root(value);
        } else if (!value.isRope() || change.replacement() != null) {
            replace(ChangeWriter.packed(value, change));
        } else {
            key.overwriting();
            ChangeWriter writer = new ChangeWriter(ropes(), value.memory());
            Packer rope = new Packer(0);
            writer.write(value, change, rope);
            textBytes += writer.grownTextBytes();
            checkSize(writer.grownTextBytes());
            setRoot(rope.value());
        }
    }

    /** A snapshot is loaded through the heap, so a document must not outgrow that. */
    private void checkSize(long grownBytes) {
        TextSize.check(textBytes);
        key.account().requireHeap(grownBytes > 0 ? textBytes : 0);
    }

    private void setRoot(JsonValue value) {
        root = Node.root(new JsonValue(value.bytes(), value.at(), key.space().memory()));
        changed = true;
    }

    public void commit() {
        if (!changed) {
            return;
        }
        JsonValue value = root().value();
        long grownBytes = ropes == null ? 0 : ropes.commit();
        if (sharesNodes) {
            ((LargeDocument) key.forWrite()).update(value, textBytes, grownBytes);
        }
        if (!value.isRope()) {
            key.put(value.bytes(), value.at(), value.end() - value.at());
        } else if (!sharesNodes) {
            key.put(LargeDocument.of(key.type(), key.space(), value, textBytes, grownBytes));
        }
    }

    @Override
    public void close() {
        if (ropes != null) {
            ropes.abort();
        }
    }
}
