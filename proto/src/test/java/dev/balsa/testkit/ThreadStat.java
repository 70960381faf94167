package dev.balsa.testkit;

/** Parses the file {@code stat} of a thread in Linux' {@code /proc}. */
public final class ThreadStat {
    /** The field's index, counted from after the thread's name. */
    private static final int NICE_FIELD = 16;

    private ThreadStat() {}

    public static int nice(String stat) {
        return Integer.parseInt(stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1)[NICE_FIELD]);
    }
}
