package dev.balsa.node.admin;

import dev.balsa.node.cluster.TopologyView;
import dev.balsa.node.metrics.HotKeys;
import dev.balsa.node.metrics.Traffic;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** HOTKEYS. Thread-safe. */
record HotKeyCommands(Traffic traffic, TopologyView view) {
    private static final int COUNT_DEFAULT = 10;
    private static final int COUNT_MAX = 64;
    private static final int SECONDS_MAX = 1_000_000;

    /** An invalid argument of HOTKEYS START, with its error line. */
    private static final class InvalidException extends Exception {
        InvalidException(String message) {
            super(message, null, false, false);
        }
    }

    List<AdminRow> table() {
        return List.of(
                new AdminRow("hotkeys|start", this::start),
                new AdminRow("hotkeys|stop", this::stop),
                new AdminRow("hotkeys|get", this::get),
                new AdminRow("hotkeys|reset", this::reset),
                new AdminRow("hotkeys|help", HotKeyCommands::help));
    }

    private boolean isActive() {
        HotKeys session = traffic.hotKeys();
        return session != null && session.isActive();
    }

    // HOTKEYS START METRICS count [CPU] [NET] [COUNT k] [DURATION seconds] [SAMPLE ratio] [SLOTS count slot ...]
    private synchronized void start(AdminCall call) {
        try {
            require(!isActive(), "ERR hotkey tracking session already in progress");
            traffic.hotKeys(new HotKeys(options(call)));
            call.reply().ok();
        } catch (InvalidException e) {
            call.reply().error(String.valueOf(e.getMessage()));
        }
    }

    private HotKeys.Options options(AdminCall call) throws InvalidException {
        Args args = call.args();
        require(args.count() >= 4, "ERR wrong number of arguments for 'hotkeys|start' command");
        require(args.is(2, "METRICS"), "ERR METRICS parameter is required");
        int at = 4 + (int) number(args, 3, 1, 2, "ERR METRICS count must be > 0 and <= 2");
        require(at <= args.count(), "ERR METRICS count does not match number of metric types provided");
        List<String> metrics = call.words(4).subList(0, at - 4);
        require(
                metrics.contains("cpu") || metrics.contains("net"),
                "ERR METRICS no valid metrics passed. Supported: CPU|NET");
        require(
                metrics.size() == 1 || !metrics.getFirst().equals(metrics.getLast()),
                "ERR METRICS " + metrics.getFirst().toUpperCase(Locale.ROOT) + " defined more than once!");
        long count = COUNT_DEFAULT;
        long seconds = 0;
        long ratio = 1;
        BitSet slots = new BitSet();
        for (; at < args.count(); at += 2) {
            switch (at + 1 < args.count() ? call.word(at) : "") {
                case "count" ->
                    count = number(args, at + 1, 1, COUNT_MAX, "ERR COUNT must be between 1 and " + COUNT_MAX);
                case "duration" ->
                    seconds = number(args, at + 1, 1, SECONDS_MAX, "ERR DURATION must be between 1 and " + SECONDS_MAX);
                case "sample" ->
                    ratio = number(args, at + 1, 1, Integer.MAX_VALUE, "ERR SAMPLE ratio must be positive");
                case "slots" -> at += readSlots(args, at + 1, slots);
                default -> throw new InvalidException("ERR syntax error");
            }
        }
        return new HotKeys.Options(
                metrics.contains("cpu"), metrics.contains("net"), (int) count, seconds, ratio, slots);
    }

    /** Returns the number of slots. */
    private int readSlots(Args args, int countAt, BitSet slots) throws InvalidException {
        require(view.clusterEnabled(), "ERR SLOTS parameter cannot be used in non-cluster mode");
        require(slots.isEmpty(), "ERR SLOTS parameter already specified");
        int count = (int) number(args, countAt, 1, Slots.COUNT, "ERR SLOTS count must be between 1 and " + Slots.COUNT);
        require(countAt + count < args.count(), "ERR not enough slot numbers provided");
        for (int i = 1; i <= count; i++) {
            int slot = (int) number(args, countAt + i, 0, Slots.COUNT - 1, "ERR Invalid or out of range slot");
            require(!slots.get(slot), "ERR duplicate slot number");
            slots.set(slot);
        }
        return count;
    }

    private static long number(Args args, int at, long min, long max, String otherwise) throws InvalidException {
        long number = args.number(at);
        require(number >= min && number <= max, otherwise);
        return number;
    }

    private static void require(boolean holds, String otherwise) throws InvalidException {
        if (!holds) {
            throw new InvalidException(otherwise);
        }
    }

    private void stop(AdminCall call) {
        HotKeys session = traffic.hotKeys();
        if (session != null && session.stop()) {
            call.reply().ok();
        } else {
            call.reply().nil();
        }
    }

    private void get(AdminCall call) {
        HotKeys session = traffic.hotKeys();
        if (session == null) {
            call.reply().nil();
        } else {
            session.write(call.reply());
        }
    }

    private synchronized void reset(AdminCall call) {
        if (isActive()) {
            call.reply().error("ERR hotkey tracking session in progress, stop tracking first");
        } else {
            traffic.hotKeys(null);
            call.reply().ok();
        }
    }

    private static void help(AdminCall call) {
        call.help(
                "HOTKEYS",
                "START METRICS <count> [CPU] [NET] [COUNT <k>] [DURATION <seconds>] [SAMPLE <ratio>]"
                        + " [SLOTS <count> <slot> ...]",
                "    Find the <k> keys (default: 10) that take the most execution time or traffic.",
                "STOP",
                "    End the session and keep its results.",
                "GET",
                "    Return the results of the current or last session.",
                "RESET",
                "    Discard the results of a session that has ended.");
    }
}
