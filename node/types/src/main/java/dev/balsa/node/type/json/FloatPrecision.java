package dev.balsa.node.type.json;

import dev.balsa.node.engine.module.ModuleException;

/** The precisions of the FPHA option, to which the arrays of a value are rounded. */
public enum FloatPrecision {
    BF16,
    FP16,
    FP32,
    FP64;

    /** Returns a packed value in which each array that consists of numbers, not all of them integers, is rounded. */
    public JsonValue round(JsonValue value) {
        Packer packer = new Packer(value.end() - value.at());
        round(value, packer);
        return packer.value();
    }

    private void round(JsonValue value, Packer to) {
        if (!value.isContainer()) {
            to.raw(value);
            return;
        }
        boolean rounds = isFloatArray(value);
        int mark = to.open(Tag.base(value.tag()));
        for (Entries entries = value.entries(); entries.next(); ) {
            entries.copyHead(to);
            if (rounds) {
                to.real(round(entries.value().doubleValue()));
            } else {
                round(entries.value(), to);
            }
        }
        to.close(mark);
    }

    private static boolean isFloatArray(JsonValue value) {
        boolean anyDouble = false;
        for (Entries entries = value.entries(); entries.next(); ) {
            if (!entries.value().isNumeric()) {
                return false;
            }
            anyDouble |= entries.value().type() == JsonValue.Type.NUMBER;
        }
        return anyDouble && value.type() == JsonValue.Type.ARRAY;
    }

    private double round(double value) {
        int bits = Float.floatToRawIntBits((float) value);
        double rounded = switch (this) {
            case BF16 -> shortest(Float.intBitsToFloat((bits + 0x7fff + (bits >>> 16 & 1)) & 0xffff_0000));
            case FP16 -> shortest(Float.float16ToFloat(Float.floatToFloat16((float) value)));
            case FP32 -> shortest((float) value);
            case FP64 -> value;
        };
        if (Double.isInfinite(rounded)) {
            throw new ModuleException("ERR value out of range for " + name());
        }
        return rounded;
    }

    /** Returns the double with the fewest digits that rounds to this float, so that 1.1f prints as 1.1. */
    static double shortest(float value) {
        return Double.parseDouble(Float.toString(value));
    }
}
