package dev.balsa.node.command.array;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.ExtendedRegex;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** ARGREP. One instance serves one call. */
final class ArrayGrep {
    private static final int PREDICATES_MAX = 250;

    /** The heap that the tests need for each byte of an element. */
    private static final long COPIES = 8;

    private final Call call;
    private final Args args;
    private final List<Integer> predicatesAt = new ArrayList<>();
    private boolean needsAll;
    private boolean withValues;
    private boolean ignoresCase;
    private long limit = Long.MAX_VALUE;

    /** An element in the forms that the predicates need. Its bytes are in lower case if case is ignored. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Element(byte[] bytes, String text) {}

    private ArrayGrep(Call call) {
        this.call = call;
        args = call.args();
    }

    // ARGREP key start end predicate [predicate ...] [AND | OR] [LIMIT limit] [WITHVALUES] [NOCASE]
    static void run(Call call) {
        new ArrayGrep(call).run();
    }

    private void run() {
        var _ = new IndexRange(bound(2, 0), bound(3, 0));
        readOptions();
        List<Predicate<Element>> tests =
                predicatesAt.stream().map(this::predicate).toList();
        ModuleKey key = ArrayArguments.key(call);
        ArrayReader array = ArrayArguments.reader(key);
        long last = array.length() - 1;
        IndexRange range = new IndexRange(bound(2, last), bound(3, last));
        int mark = call.reply().arrayLater();
        int found = 0;
        for (boolean more = range.first(array); more && found < limit; more = range.next(array)) {
            key.account().requireHeap(COPIES * array.value().length());
            if (matches(tests, element(array.value().copy()))) {
                found++;
                if (withValues) {
                    ArrayReads.writePair(call.reply(), array);
                } else {
                    ArrayReads.writeIndex(call.reply(), array.index());
                }
            }
        }
        call.reply().arrayLength(mark, found);
    }

    private long bound(int i, long last) {
        return args.is(i, "-") ? 0 : args.is(i, "+") ? last : ArrayArguments.index(call, i);
    }

    private void readOptions() {
        for (int i = 4; i < args.count(); i++) {
            if (args.is(i, "AND") || args.is(i, "OR")) {
                needsAll = args.is(i, "AND");
            } else if (args.is(i, "WITHVALUES")) {
                withValues = true;
            } else if (args.is(i, "NOCASE")) {
                ignoresCase = true;
            } else if (i + 1 < args.count() && args.is(i, "LIMIT")) {
                limit = ArrayArguments.limit(call, ++i);
            } else {
                boolean isKnown = args.is(i, "EXACT") || args.is(i, "MATCH") || args.is(i, "GLOB") || args.is(i, "RE");
                require(isKnown && i + 1 < args.count(), CommandError.SYNTAX);
                require(predicatesAt.size() < PREDICATES_MAX, "ERR too many predicates, maximum is " + PREDICATES_MAX);
                predicatesAt.add(i++);
            }
        }
        require(!predicatesAt.isEmpty(), CommandError.SYNTAX);
    }

    private Predicate<Element> predicate(int at) {
        if (args.is(at, "RE")) {
            Predicate<String> regex =
                    ExtendedRegex.compile(args.text(at + 1), ignoresCase, call.supports(Feature.WORD_EDGES));
            return element -> regex.test(element.text);
        }
        Element pattern = element(args.copy(at + 1));
        if (args.is(at, "EXACT")) {
            return element -> element.text.equals(pattern.text);
        } else if (args.is(at, "MATCH")) {
            return element -> element.text.contains(pattern.text);
        }
        return element -> Glob.matches(pattern.bytes, 0, pattern.bytes.length, element.bytes, 0, element.bytes.length);
    }

    private Element element(byte[] bytes) {
        for (int i = 0; ignoresCase && i < bytes.length; i++) {
            bytes[i] = (byte) (bytes[i] >= 'A' && bytes[i] <= 'Z' ? bytes[i] + 'a' - 'A' : bytes[i]);
        }
        return new Element(bytes, new String(bytes, StandardCharsets.ISO_8859_1));
    }

    private boolean matches(List<Predicate<Element>> tests, Element element) {
        for (Predicate<Element> test : tests) {
            if (test.test(element) != needsAll) {
                return !needsAll;
            }
        }
        return needsAll;
    }
}
