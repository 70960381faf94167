package dev.balsa.node.config;

import dev.balsa.proxy.config.Settings;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Registers listeners that never refuse a value. A setter is called at once, and after each CONFIG SET. */
public final class Setters {
    private Setters() {}

    public static void text(Settings settings, String directive, Consumer<String> setter) {
        settings.onChange(directive, value -> {
            setter.accept(value);
            return null;
        });
    }

    public static void number(Settings settings, String directive, LongConsumer setter) {
        text(settings, directive, value -> setter.accept(Long.parseLong(value)));
    }
}
