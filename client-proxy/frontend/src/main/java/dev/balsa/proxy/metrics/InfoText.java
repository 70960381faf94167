package dev.balsa.proxy.metrics;

import java.util.Locale;
import java.util.function.Consumer;

/** Builds the text of an INFO reply. Owned by one thread. */
public final class InfoText {
    private static final String LINE_END = "\r\n";

    private final StringBuilder text = new StringBuilder();
    private char between = ':';
    private String end = LINE_END;

    /** Begins a section; its lines follow. */
    public void section(String title) {
        if (!text.isEmpty()) {
            text.append(LINE_END);
        }
        text.append("# ").append(title).append(LINE_END);
    }

    public InfoText field(String name, String value) {
        text.append(name).append(between).append(value).append(end);
        return this;
    }

    public InfoText field(String name, long value) {
        text.append(name).append(between).append(value).append(end);
        return this;
    }

    /**
     * Writes a size in bytes and in human-readable form: {@code used_memory:941016}, {@code used_memory_human:918.96K}.
     */
    InfoText bytes(String name, long value) {
        return field(name, value).field(name + "_human", human(value));
    }

    /** Writes one line with several fields: {@code db0:keys=1,expires=0}. */
    public InfoText line(String name, Consumer<InfoText> fields) {
        text.append(name).append(':');
        int empty = text.length();
        between = '=';
        end = ",";
        fields.accept(this);
        between = ':';
        end = LINE_END;
        if (text.length() > empty) {
            text.setLength(text.length() - 1);
        }
        text.append(LINE_END);
        return this;
    }

    public static String human(long bytes) {
        String[] units = {"B", "K", "M", "G", "T", "P"};
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < units.length - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + "B" : String.format(Locale.ROOT, "%.2f%s", value, units[unit]);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
