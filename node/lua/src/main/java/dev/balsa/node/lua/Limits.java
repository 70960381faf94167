package dev.balsa.node.lua;

/**
 * The resource limits of one script run. They are counted, never timed, so a run that hits a limit stops at the same
 * point on every replica.
 *
 * @param instructions loop iterations, calls, and work in the library
 * @param memoryBytes total bytes allocated; a growing table is charged for its growth
 * @param callDepth the maximum nesting of Lua functions
 * @param stringBytes the maximum length of a string
 */
public record Limits(long instructions, long memoryBytes, int callDepth, int stringBytes) {
    /** Sufficient for scripts in practice: several seconds of work and 512 MiB. */
    public static final Limits DEFAULT = new Limits(1_000_000_000L, 512L << 20, 20_000, 128 << 20);
}
