package dev.balsa.node.command.sketch;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.type.sketch.Item;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The items in the arguments of a command, and the replies that the filters and sketches share. Stateless. */
final class Items {
    static final String NOT_FOUND = "ERR not found";
    static final String EXISTS = "ERR item exists";
    static final String UNKNOWN_ARGUMENT = "Unknown argument received";
    static final long CAPACITY_MAX = 1 << 30;
    static final long EXPANSION_MAX = 1 << 15;

    private Items() {}

    static Item at(Call call, int i) {
        return new Item(call.args().array(), call.args().offset(i), call.args().length(i));
    }

    /** Replies with an array that has one element for each argument from {@code from} on. */
    static void replyEach(Call call, int from, IntConsumer element) {
        call.reply().array(call.args().count() - from);
        for (int i = from; i < call.args().count(); i++) {
            element.accept(i);
        }
    }

    /** Replies with a boolean for each item after the key, in an array if the command takes several. */
    static void replyContained(Call call, boolean several, Predicate<Item> contains) {
        if (several) {
            replyEach(call, 2, i -> call.reply().bool(contains.test(at(call, i))));
        } else {
            call.reply().bool(contains.test(at(call, 2)));
        }
    }

    /** Replies with a map of names and numbers. A null value is nil. */
    static void replyInfo(Call call, List<String> names, @Nullable Number... values) {
        call.reply().map(names.size());
        for (int i = 0; i < values.length; i++) {
            call.reply().simple(names.get(i));
            reply(call, values[i]);
        }
    }

    static void reply(Call call, @Nullable Number value) {
        switch (value) {
            case null -> call.reply().nil();
            case Double real -> call.reply().real(real);
            default -> call.reply().integer(value.longValue());
        }
    }
}
