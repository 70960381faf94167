package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;

/** The value type of {@link CountMinSketch}es, and their RDB format. */
public final class CountMinType implements ModuleType {
    @Override
    public String name() {
        return "CMSk-TYPE";
    }

    @Override
    public String label() {
        return "cms";
    }

    @Override
    public int version() {
        return 0;
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        long width = in.readUnsigned("width", 1, Integer.MAX_VALUE);
        long depth = in.readUnsigned("depth", 1, Integer.MAX_VALUE);
        long total = in.readUnsigned();
        return SketchBytes.load(this, space, CountMinSketch.length(width, depth), bytes -> {
            CountMinSketch.initialize(bytes, width, depth, total);
            bytes.read(in, CountMinSketch.HEADER_BYTES, width * depth * Integer.BYTES);
        });
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        SketchBytes bytes = SketchBytes.of(value);
        CountMinSketch sketch = new CountMinSketch(bytes);
        out.writeUnsigned(sketch.width());
        out.writeUnsigned(sketch.depth());
        out.writeUnsigned(sketch.total());
        bytes.write(CountMinSketch.HEADER_BYTES, bytes.length() - CountMinSketch.HEADER_BYTES, out);
    }
}
