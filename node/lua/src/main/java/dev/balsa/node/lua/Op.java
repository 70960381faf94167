package dev.balsa.node.lua;

/**
 * The instruction set. R is a register; RK is a register or, if negative, the constant ~RK; K is a constant. A negative
 * count n means ~n values, followed by the open results of the last call or {@code ...}.
 */
public final class Op {
    /** R[a] = R[b]. */
    public static final int MOVE = 0;
    /** R[a] = K[b]. */
    public static final int LOAD = 1;
    /** R[a] .. R[a + b - 1] = nil. */
    public static final int NIL = 2;
    /** R[a] = a cell that holds its value. */
    public static final int BOX = 3;
    /** R[a] = cell R[b]. */
    public static final int GET_CELL = 4;
    /** Cell R[a] = RK[b]. */
    public static final int SET_CELL = 5;
    /** R[a] = upvalue b. */
    public static final int GET_UPVALUE = 6;
    /** Upvalue a = RK[b]. */
    public static final int SET_UPVALUE = 7;
    /** R[a] = global K[b]. */
    public static final int GET_GLOBAL = 8;
    /** Global K[a] = RK[b]. */
    public static final int SET_GLOBAL = 9;
    /** R[a] = RK[b][RK[c]]. */
    public static final int GET_INDEX = 10;
    /** RK[a][RK[b]] = RK[c]. */
    public static final int SET_INDEX = 11;
    /** R[a + 1] = RK[b], R[a] = RK[b][K[c]]. */
    public static final int SELF = 12;
    /** R[a] = a table with space for b elements and c other keys. */
    public static final int TABLE = 13;
    /** R[a][b], R[a][b + 1] .. = n values from R[a + 1]; n is c. */
    public static final int SET_LIST = 14;
    /** R[a] = RK[b] + RK[c], and so on. */
    public static final int ADD = 15;

    static final int SUB = 16;
    static final int MUL = 17;
    static final int DIV = 18;
    static final int MOD = 19;
    static final int POW = 20;
    /** R[a] = -RK[b]. */
    public static final int NEGATE = 21;

    public static final int NOT = 22;
    public static final int LENGTH = 23;
    /** R[a] = R[b] .. R[b + 1] .. and so on, c values. */
    public static final int CONCAT = 24;
    /** Jumps to a. */
    public static final int JUMP = 25;
    /** Jumps back to a and charges b instructions. */
    public static final int LOOP = 26;
    /** Jumps to a if RK[b] is true. */
    public static final int IF_TRUE = 27;

    public static final int IF_FALSE = 28;
    /** Jumps to a if the comparison of RK[b] and RK[c] holds. */
    public static final int IF_EQ = 29;

    public static final int IF_NE = 30;
    public static final int IF_LT = 31;
    public static final int IF_NOT_LT = 32;
    public static final int IF_LE = 33;
    public static final int IF_NOT_LE = 34;
    /** Calls R[a] with n values from R[a + 1], n is b; c results into R[a] .., or -1: all, left open. */
    public static final int CALL = 35;
    /** Returns the results of calling R[a]; if that is not a Lua function, leaves its results open. */
    public static final int TAIL_CALL = 36;
    /** Returns n values from R[a], n is b. */
    public static final int RETURN = 37;
    /** R[a] .. R[a + b - 1] = the values of {@code ...}, or, if b is -1, leaves them open. */
    public static final int VARARGS = 38;
    /** R[a] = a closure of child b. */
    public static final int CLOSURE = 39;
    /** Converts R[a], R[a + 1], R[a + 2] to numbers and jumps to b. */
    public static final int FOR_PREPARE = 40;
    /** Unless the loop has ended, stores the next number in R[a] and R[a + 3], jumps to b and charges c. */
    public static final int FOR_LOOP = 41;
    /**
     * Stores c results of R[a](R[a + 1], R[a + 2]) starting at R[a + 3]. Jumps to b if the first is nil, otherwise
     * copies it to R[a + 2].
     */
    public static final int FOR_CALL = 42;

    /** Words per instruction. */
    public static final int SIZE = 4;

    private Op() {}
}
