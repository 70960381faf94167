package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.BitSet;

/**
 * Emits the bytecode that accesses a compiled function's registers. Each register has two local variables in the
 * method, one for any value and one for an unboxed number; which one is valid is known at each instruction. The frame's
 * registers are stale meanwhile: they are read when the method is entered, and written when it exits before its end.
 */
final class Emitter {
    static final ClassDesc OBJECT = ConstantDescs.CD_Object;
    static final ClassDesc OBJECTS = OBJECT.arrayType();
    static final ClassDesc STATE = descriptor(LuaState.class);
    static final ClassDesc FRAME = descriptor(Frame.class);
    static final ClassDesc DOUBLE = ConstantDescs.CD_Double;
    static final ClassDesc INT = ConstantDescs.CD_int;
    static final ClassDesc NUMBER = ConstantDescs.CD_double;
    static final ClassDesc TRUTH = ConstantDescs.CD_boolean;
    static final ClassDesc VOID = ConstantDescs.CD_void;
    static final ClassDesc STRING = descriptor(LuaString.class);
    private static final ClassDesc BUDGET_TYPE = descriptor(Budget.class);
    private static final ClassDesc CLOSURE = descriptor(Closure.class);
    private static final ClassDesc CELL = descriptor(Cell.class);
    private static final ClassDesc NIL = descriptor(Nil.class);

    private static final int X = 1;
    private static final int F = 2;
    private static final int REGISTERS = 3;
    private static final int BUDGET = 4;
    private static final int UPVALUES = 5;
    /** A temporary for a number. */
    private static final int SPARE = 6;

    private static final int FIRST = 8;

    private final CodeBuilder out;
    private final Proto p;
    private final ClassDesc type;
    /** The registers that currently hold unboxed numbers. */
    private BitSet numbers = new BitSet();

    Emitter(CodeBuilder out, Proto p, ClassDesc type) {
        this.out = out;
        this.p = p;
        this.type = type;
    }

    static ClassDesc descriptor(Class<?> of) {
        return of.describeConstable().orElseThrow();
    }

    static String constantName(int i) {
        return "k" + i;
    }

    static ClassDesc typeOf(Object constant) {
        return constant instanceof LuaString ? STRING : OBJECT;
    }

    CodeBuilder out() {
        return out;
    }

    /** Declares that exactly these registers hold numbers from here on. */
    void numbers(BitSet now) {
        numbers = now;
    }

    /** Emits the prologue, which caches frequently used references in local variables. */
    void begin() {
        out.aload(F).getfield(FRAME, "registers", OBJECTS).astore(REGISTERS);
        out.aload(X)
                .invokevirtual(STATE, "budget", MethodTypeDesc.of(BUDGET_TYPE))
                .astore(BUDGET);
        out.aload(F)
                .getfield(FRAME, "function", CLOSURE)
                .getfield(CLOSURE, "upvalues", CELL.arrayType())
                .astore(UPVALUES);
    }

    Emitter x() {
        out.aload(X);
        return this;
    }

    Emitter f() {
        out.aload(F);
        return this;
    }

    /** Pushes the frame's register array. */
    Emitter registers() {
        out.aload(REGISTERS);
        return this;
    }

    /** Pushes the frame's program counter. */
    Emitter at() {
        out.aload(F).getfield(FRAME, "pc", INT);
        return this;
    }

    Emitter number(int constant) {
        out.loadConstant(constant);
        return this;
    }

    /** Calls a static method with the arguments on the stack. */
    Emitter call(Class<?> owner, String name, ClassDesc result, ClassDesc... takes) {
        out.invokestatic(descriptor(owner), name, MethodTypeDesc.of(result, takes));
        return this;
    }

    /** Sets the frame's program counter, so that subsequent errors report this instruction's line. */
    Emitter at(int pc) {
        out.aload(F).loadConstant(pc).putfield(FRAME, "pc", INT);
        return this;
    }

    /** Charges instructions to the budget. */
    Emitter step(int cost) {
        out.aload(BUDGET)
                .loadConstant((long) cost)
                .invokevirtual(BUDGET_TYPE, "step", MethodTypeDesc.of(VOID, ConstantDescs.CD_long));
        return this;
    }

    // -- operands -----------------------------------------------------------------------------------------------

    boolean isNumber(int operand) {
        return operand >= 0 ? numbers.get(operand) : p.constants()[~operand] instanceof Double;
    }

    boolean isString(int operand) {
        return operand < 0 && p.constants()[~operand] instanceof LuaString;
    }

    /** Pushes an operand as an object. */
    Emitter load(int operand) {
        if (operand < 0) {
            out.getstatic(type, constantName(~operand), typeOf(p.constants()[~operand]));
        } else if (numbers.get(operand)) {
            out.dload(numberPlace(operand)).invokestatic(DOUBLE, "valueOf", MethodTypeDesc.of(DOUBLE, NUMBER));
        } else {
            out.aload(place(operand));
        }
        return this;
    }

    /** Pushes an operand that is known to be a number, unboxed. */
    Emitter loadNumber(int operand) {
        if (operand < 0) {
            out.loadConstant((double) (Double) p.constants()[~operand]);
        } else if (numbers.get(operand)) {
            out.dload(numberPlace(operand));
        } else {
            out.aload(place(operand));
            unbox();
        }
        return this;
    }

    private void unbox() {
        out.checkcast(DOUBLE).invokevirtual(DOUBLE, "doubleValue", MethodTypeDesc.of(NUMBER));
    }

    /** Branches if an operand is not a number. */
    void check(int operand, Label otherwise) {
        if (!isNumber(operand)) {
            out.aload(place(operand)).instanceOf(DOUBLE).ifeq(otherwise);
        }
    }

    Emitter nil() {
        out.getstatic(NIL, "NIL", NIL);
        return this;
    }

    /** Pops a value into a register. */
    Emitter store(int register) {
        out.astore(place(register));
        return this;
    }

    /** Pops a number into a register. */
    Emitter storeNumber(int register) {
        out.dstore(numberPlace(register));
        return this;
    }

    Emitter storeSpare() {
        out.dstore(SPARE);
        return this;
    }

    Emitter loadSpare() {
        out.dload(SPARE);
        return this;
    }

    static int place(int register) {
        return FIRST + register;
    }

    private int numberPlace(int register) {
        return FIRST + p.registers() + 2 * register;
    }

    /** Boxes the number in a register. */
    private void box(int register) {
        out.dload(numberPlace(register))
                .invokestatic(DOUBLE, "valueOf", MethodTypeDesc.of(DOUBLE, NUMBER))
                .astore(place(register));
    }

    void box(BitSet registers) {
        for (int i = registers.nextSetBit(0); i >= 0; i = registers.nextSetBit(i + 1)) {
            box(i);
        }
    }

    /** Pushes an array with the values of a range of registers. */
    Emitter array(int from, int count) {
        if (count == 0) {
            out.getstatic(descriptor(LuaFunction.class), "NONE", OBJECTS);
            return this;
        }
        out.loadConstant(count).anewarray(OBJECT);
        return fill(from, count);
    }

    /** Copies a range of registers into the array on the stack. */
    Emitter fill(int from, int count) {
        for (int i = 0; i < count; i++) {
            out.dup().loadConstant(i);
            load(from + i);
            out.aastore();
        }
        return this;
    }

    // -- the frame ----------------------------------------------------------------------------------------------

    /** Writes a register into the frame. */
    void save(int register) {
        out.aload(REGISTERS).loadConstant(register);
        load(register);
        out.aastore();
    }

    void save(int from, int count) {
        for (int i = 0; i < count; i++) {
            save(from + i);
        }
    }

    void save(BitSet registers) {
        for (int i = registers.nextSetBit(0); i >= 0; i = registers.nextSetBit(i + 1)) {
            save(i);
        }
    }

    /** Pushes a register of the frame. */
    Emitter saved(int register) {
        out.aload(REGISTERS).loadConstant(register).aaload();
        return this;
    }

    void restore(int register) {
        saved(register).store(register);
    }

    void restoreNumber(int register) {
        saved(register);
        unbox();
        storeNumber(register);
    }

    /**
     * Loads the needed registers from the frame. If one should be a number and is not, branches with it on the stack.
     */
    void enter(BitSet needed, BitSet asNumbers, Label otherwise) {
        for (int i = needed.nextSetBit(0); i >= 0; i = needed.nextSetBit(i + 1)) {
            saved(i);
            if (asNumbers.get(i)) {
                out.dup().instanceOf(DOUBLE).ifeq(otherwise);
                unbox();
                storeNumber(i);
            } else {
                store(i);
            }
        }
    }

    // -- cells --------------------------------------------------------------------------------------------------

    Emitter upvalue(int i) {
        out.aload(UPVALUES).loadConstant(i).aaload();
        return this;
    }

    Emitter cell(int register) {
        out.aload(place(register)).checkcast(CELL);
        return this;
    }

    Emitter getCell() {
        out.getfield(CELL, "value", OBJECT);
        return this;
    }

    Emitter setCell() {
        out.putfield(CELL, "value", OBJECT);
        return this;
    }

    /** Pushes the frame's varargs. */
    Emitter varargs() {
        out.aload(F).getfield(FRAME, "varargs", OBJECTS);
        return this;
    }

    /** Pops the results and leaves them open in the frame. */
    Emitter leaveOpen() {
        out.aload(F).swap().putfield(FRAME, "open", OBJECT);
        return this;
    }
}
