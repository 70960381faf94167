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
 * The output of commands that refresh. On a terminal each screen replaces the previous one. In a file or pipe the
 * screens follow each other, with no limit on their width.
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

    @SuppressWarnings("SystemConsoleNull") // A minimal runtime has a console only for terminals.
    public Screen(PrintWriter out) {
        Console console = System.console();
        this(out, console != null && console.isTerminal());
        measure();
    }

    Screen(PrintWriter out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /** Returns the width of the terminal, or 80 in a file or pipe. */
    public int columnsOrDefault() {
        return terminal ? columns : COLUMNS;
    }

    /** Shows the text {@code times} times, or without limit for 0. */
    public void watch(int seconds, int times, Supplier<String> text) throws InterruptedException {
        for (int i = 0; times == 0 || i < times; i++) {
            if (i > 0) {
                TimeUnit.SECONDS.sleep(seconds);
                measure();
            }
            show(text.get());
            if (out.checkError()) {
                return; // The reader has closed the pipe.
            }
        }
    }

    /** Prints the text once, without clearing the screen. */
    public void print(String text) {
        out.print(text);
        out.flush();
    }

    void show(String text) {
        if (terminal) {
            // Overwrite line by line and then clear the rest, to avoid flicker.
            StringBuilder all = new StringBuilder(used ? "\033[H" : "\033[2J\033[H");
            text.lines()
                    .limit(rows - 1L)
                    .forEach(line -> all.append(line, 0, Math.min(line.length(), columns))
                            .append("\033[K\n"));
            out.print(all.append("\033[J"));
        } else {
            out.print((used ? "\n" : "") + text);
        }
        used = true;
        out.flush();
    }

    /** Queries the terminal's size, which may change at any time. */
    private void measure() {
        if (!terminal) {
            return;
        }
        columns = COLUMNS;
        rows = ROWS;
        try {
            Process stty = new ProcessBuilder("stty", "size")
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            Scanner output = new Scanner(stty.getInputStream(), StandardCharsets.US_ASCII);
            int high = output.nextInt();
            int wide = output.nextInt();
            // A terminal of unknown size reports 0.
            rows = high > 1 ? high : rows;
            columns = wide > 1 ? wide : columns;
        } catch (IOException | NoSuchElementException _) {
            // Keep the default size.
        }
    }
}
