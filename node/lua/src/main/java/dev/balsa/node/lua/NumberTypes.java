package dev.balsa.node.lua;

import java.util.ArrayDeque;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Type inference: the registers known to hold numbers before each instruction of a function. Arithmetic is speculated
 * to produce a number: compiled code checks the operands and falls back to the interpreter if they are not numbers.
 * After such a fallback, the speculation is dropped for that instruction.
 */
final class NumberTypes {
    private final Proto p;
    private final CompileState compileState;
    private final @Nullable BitSet[] before;

    NumberTypes(Proto p, CompileState compileState) {
        this.p = p;
        this.compileState = compileState;
        int[] code = p.code();
        before = new BitSet[code.length / Op.SIZE];
        ArrayDeque<Integer> work = new ArrayDeque<>();
        meet(0, new BitSet(), work);
        while (!work.isEmpty()) {
            int pc = work.removeFirst();
            BitSet numbers = (BitSet) before(pc).clone();
            apply(pc, numbers);
            int target = Flow.target(code, pc);
            if (target >= 0) {
                meet(target, numbers, work);
            }
            if (Flow.falls(code, pc)) {
                meet(pc + Op.SIZE, numbers, work);
            }
        }
    }

    private void meet(int pc, BitSet numbers, ArrayDeque<Integer> work) {
        BitSet known = before[pc / Op.SIZE];
        if (known == null) {
            before[pc / Op.SIZE] = (BitSet) numbers.clone();
            work.add(pc);
            return;
        }
        int count = known.cardinality();
        known.and(numbers);
        if (known.cardinality() < count) {
            work.add(pc);
        }
    }

    /** True if the instruction at {@code pc} is reachable. */
    boolean isReached(int pc) {
        return before[pc / Op.SIZE] != null;
    }

    /** The registers that hold numbers whenever {@code pc} is reached. Must not be modified. */
    BitSet before(int pc) {
        BitSet known = before[pc / Op.SIZE];
        if (known == null) {
            throw new IllegalStateException("never reached: " + pc);
        }
        return known;
    }

    /** The transfer function: updates the set of number registers with the effect of an instruction. */
    void apply(int pc, BitSet numbers) {
        int[] code = p.code();
        boolean number = switch (code[pc]) {
            case Op.MOVE -> numbers.get(code[pc + 2]);
            case Op.LOAD -> p.constants()[code[pc + 2]] instanceof Double;
            case Op.ADD, Op.SUB, Op.MUL, Op.DIV, Op.MOD, Op.POW, Op.NEGATE -> givesNumber(pc, numbers);
            case Op.LENGTH, Op.FOR_PREPARE, Op.FOR_LOOP -> true;
            default -> false;
        };
        Flow.mark(p, pc, numbers, number);
    }

    /** True if the compiled arithmetic at {@code pc} always produces a number. */
    boolean givesNumber(int pc, BitSet numbers) {
        int[] code = p.code();
        int first = code[pc + 2];
        int second = code[pc] == Op.NEGATE ? first : code[pc + 3];
        if (isNumber(first, numbers) && isNumber(second, numbers)) {
            return true;
        }
        return !compileState.isGeneric(pc) && canBeNumber(first) && canBeNumber(second);
    }

    /** True if an operand is known to be a number. */
    boolean isNumber(int operand, BitSet numbers) {
        return operand >= 0 ? numbers.get(operand) : p.constants()[~operand] instanceof Double;
    }

    private boolean canBeNumber(int operand) {
        return operand >= 0 || p.constants()[~operand] instanceof Double;
    }
}
