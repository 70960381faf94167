package dev.balsa.node.type.json;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** The value type of JSON documents. Version 3 of its RDB format is the text, and version 4 is CBOR. */
public final class JsonType implements ModuleType {
    private static final int TEXT_VERSION = 3;
    private static final int CBOR_VERSION = 4;

    @Override
    public String name() {
        return "ReJSON-RL";
    }

    @Override
    public String label() {
        return "json";
    }

    @Override
    public int version() {
        return TEXT_VERSION;
    }

    @Override
    public boolean reads(int version) {
        return version == TEXT_VERSION || version == CBOR_VERSION;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        ByteBuffer string = in.readString();
        JsonValue value = version == CBOR_VERSION
                ? CborReader.read(string)
                : JsonParser.parse(string.array(), string.arrayOffset() + string.position(), string.remaining());
        long textBytes = TextSize.of(value);
        TextSize.check(textBytes);
        RopeWriter ropes = new RopeWriter(space);
        Packer root = new Packer(0);
        ropes.store(value, root);
        return LargeDocument.of(this, space, root.value(), textBytes, ropes.commit());
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        JsonValue root = JsonDocument.rootOf(value);
        if (!root.isRope()) {
            JsonPrinter printer = new JsonPrinter(Integer.MAX_VALUE);
            printer.print(root);
            out.writeString(printer.array(), printer.length());
            return;
        }
        // The length precedes the text. Printing twice avoids a copy of the whole text on the heap.
        long[] length = {0};
        JsonPrinter.stream(root, (_, count) -> length[0] += count);
        out.beginString(length[0]);
        JsonPrinter.stream(root, (text, count) -> out.append(MemorySegment.ofArray(text), 0, count));
    }
}
