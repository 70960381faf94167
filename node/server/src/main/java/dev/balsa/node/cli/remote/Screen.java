package dev.balsa.node.cli.remote;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.NoSuchElementException;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Where people look for a while: a terminal, on which each text takes the place of the one before, or a file or another
 * program, which gets one after the other as wide as they are.
 */
public final class Screen {
    private static final int COLUMNS = 80;
    private static final int ROWS = 24;
    private static final int ANY = 10_000;

    private final PrintWriter out;
    private final boolean terminal;
    private int columns = ANY;
    private int rows = ANY;
    private boolean used;

    @SuppressWarnings("SystemConsoleNull") // In a small runtime there is one for terminals only.
    public Screen(PrintWriter out) {
        Console console = System.console();
        this(out, console != null && console.isTerminal());
        measure();
    }

    Screen(PrintWriter out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /** How wide a line may be. */
    public int columns() {
        return columns;
    }

    /**
     * Shows what there is, again and again.
     *
     * @param times how often; 0 = until somebody ends it
     */
    public void watch(int seconds, int times, Supplier<String> text) throws InterruptedException {
        for (int i = 0; times == 0 || i < times; i++) {
            if (i > 0) {
                TimeUnit.SECONDS.sleep(seconds);
                measure();
            }
            show(text.get());
            if (out.checkError()) {
                return; // Nobody reads any more.
            }
        }
    }

    /** Shows it once, below what is there. */
    public void print(String text) {
        out.print(text);
        out.flush();
    }

    void show(String text) {
        if (terminal) {
            // Line over line, then the rest is emptied: nothing flickers.
            StringBuilder all = new StringBuilder(used ? "\033[H" : "\033[2J\033[H");
            text.lines().limit(rows - 1L).forEach(line -> all.append(line, 0, Math.min(line.length(), columns))
                    .append("\033[K\n"));
            out.print(all.append("\033[J"));
        } else {
            out.print((used ? "\n" : "") + text);
        }
        used = true;
        out.flush();
    }

    /** A window may change its size; only the terminal knows. */
    private void measure() {
        if (!terminal) {
            return;
        }
        columns = COLUMNS;
        rows = ROWS;
        try {
            Process stty = new ProcessBuilder("stty", "size").redirectInput(ProcessBuilder.Redirect.INHERIT).start();
            Scanner said = new Scanner(stty.getInputStream(), StandardCharsets.US_ASCII);
            int high = said.nextInt();
            int wide = said.nextInt();
            // One that does not know says 0.
            rows = high > 1 ? high : rows;
            columns = wide > 1 ? wide : columns;
        } catch (IOException | NoSuchElementException _) {
            // As large as terminals are when nobody says anything.
        }
    }
}
