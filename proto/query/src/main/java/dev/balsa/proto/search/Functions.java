package dev.balsa.proto.search;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The functions of expressions, one row each. Stateless. */
final class Functions {
    private static final int TEXT_MAX = 1 << 20;
    private static final Map<String, Definition> TABLE = Map.ofEntries(
            math("abs", Math::abs),
            math("ceil", Math::ceil),
            math("exp", StrictMath::exp),
            math("floor", Math::floor),
            math("log", StrictMath::log),
            math("log2", x -> StrictMath.log(x) / StrictMath.log(2)),
            math("sqrt", Math::sqrt),
            text("lower", Letters::lower),
            text("upper", Letters::upper),
            time("day", time -> seconds(time.truncatedTo(ChronoUnit.DAYS))),
            time("dayofmonth", LocalDateTime::getDayOfMonth),
            time("dayofweek", time -> time.getDayOfWeek().getValue() % 7),
            time("dayofyear", time -> time.getDayOfYear() - 1),
            time("hour", time -> seconds(time.truncatedTo(ChronoUnit.HOURS))),
            time("minute", time -> seconds(time.truncatedTo(ChronoUnit.MINUTES))),
            time("month", time -> seconds(time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1))),
            time("monthofyear", time -> time.getMonthValue() - 1),
            time("year", LocalDateTime::getYear),
            row("case", 3, 3, all -> all.get(all.getFirst().isTrue() ? 1 : 2)),
            row("contains", 2, 2, all -> Value.of(occurrences(string(all, 0), string(all, 1)))),
            row("exists", 1, 1, all -> Value.of(!all.getFirst().isNil())),
            row("format", 1, Integer.MAX_VALUE, Functions::format),
            row("geodistance", 2, 4, Functions::geoDistance),
            row("parsetime", 2, 2, all -> TimeFormat.parse(string(all, 0), string(all, 1))),
            row("split", 1, 3, Functions::split),
            row("startswith", 2, 2, all -> Value.of(string(all, 0).startsWith(string(all, 1)))),
            row("strlen", 1, 1, all -> Value.of(string(all, 0).length())),
            row("substr", 3, 3, Functions::substring),
            row("timefmt", 1, 2, all -> TimeFormat.format(all.getFirst(), all.size() > 1 ? string(all, 1) : "%FT%TZ")),
            row("to_number", 1, 1, all -> Operators.apply("*", all.getFirst(), Value.of(1))),
            row("to_str", 1, 1, all -> Value.of(all.getFirst().text())));

    private record Definition(int least, int most, Function<List<Value>, Value> body) {}

    private Functions() {}

    static Expression.Term call(String name, List<Expression.Term> arguments) {
        Definition function = TABLE.get(name.toLowerCase(Locale.ROOT));
        if (function == null) {
            throw name.equalsIgnoreCase("matched_terms")
                    ? SearchException.unsupported("matched_terms")
                    : new SearchException("Unknown function name '" + SearchException.shown(name) + "'");
        }
        SearchException.require(
                arguments.size() >= function.least && arguments.size() <= function.most,
                "Invalid number of arguments for function '" + name + "'");
        return row -> function.body.apply(
                arguments.stream().map(argument -> argument.of(row)).toList());
    }

    private static Map.Entry<String, Definition> row(
            String name, int least, int most, Function<List<Value>, Value> body) {
        return Map.entry(name, new Definition(least, most, body));
    }

    private static Map.Entry<String, Definition> math(String name, DoubleUnaryOperator body) {
        return row(name, 1, 1, all -> Value.of(body.applyAsDouble(Operators.numberOf(all.getFirst()))));
    }

    private static Map.Entry<String, Definition> text(String name, UnaryOperator<String> body) {
        return row(
                name,
                1,
                1,
                all -> all.getFirst() instanceof Value.Text(String text) ? Value.of(body.apply(text)) : Value.NIL);
    }

    private static Map.Entry<String, Definition> time(String name, ToDoubleFunction<LocalDateTime> body) {
        return row(name, 1, 1, all -> {
            LocalDateTime time = all.getFirst().number() < 0 ? null : TimeFormat.timeOf(all.getFirst());
            return time == null ? Value.NIL : Value.of(body.applyAsDouble(time));
        });
    }

    private static double seconds(LocalDateTime time) {
        return time.toEpochSecond(ZoneOffset.UTC);
    }

    /** A missing field counts as the empty string, so that one such document does not fail the whole query. */
    private static String string(List<Value> arguments, int i) {
        SearchException.require(
                arguments.get(i) instanceof Value.Text || arguments.get(i).isNil(),
                "Invalid type for argument " + i + " of a function: a string is expected");
        return arguments.get(i).text();
    }

    private static int occurrences(String text, String part) {
        int count = 0;
        for (int at = text.indexOf(part); at >= 0; at = at == text.length() ? -1 : text.indexOf(part, at + 1)) {
            count++;
        }
        return count;
    }

    private static Value substring(List<Value> arguments) {
        String text = string(arguments, 0);
        SearchException.require(
                arguments.get(1) instanceof Value.Real && arguments.get(2) instanceof Value.Real,
                "Invalid type for an argument of substr: a number is expected");
        long offset = (int) arguments.get(1).number();
        long length = (int) arguments.get(2).number();
        int start = (int)
                (offset < -text.length()
                        ? text.length()
                        : Math.min(text.length(), offset < 0 ? text.length() + offset : offset));
        return Value.of(text.substring(
                start, Math.clamp(length < 0 ? text.length() + length : start + length, start, text.length())));
    }

    private static Value format(List<Value> arguments) {
        String format = string(arguments, 0);
        StringBuilder out = new StringBuilder();
        int next = 1;
        for (int i = 0; i < format.length(); i++) {
            if (format.startsWith("%s", i)) {
                SearchException.require(next < arguments.size(), "Not enough arguments for format");
                Value value = arguments.get(next++);
                out.append(value.isNil() ? "(null)" : value.text());
                SearchException.requireWithin(
                        out.length() <= TEXT_MAX, "ERR the result of format can have " + TEXT_MAX + " bytes");
                i++;
            } else {
                SearchException.require(
                        format.charAt(i) != '%' || format.startsWith("%%", i++), "Unknown format specifier");
                out.append(format.charAt(i));
            }
        }
        return Value.of(out.toString());
    }

    private static Value split(List<Value> arguments) {
        String text = string(arguments, 0);
        String separators = arguments.size() > 1 ? string(arguments, 1) : ",";
        String stripped = arguments.size() > 2 ? string(arguments, 2) : " ";
        List<Value> parts = new ArrayList<>();
        for (int start = 0, end = 0; end <= text.length(); end++) {
            if (end == text.length() || separators.indexOf(text.charAt(end)) >= 0) {
                int last = end;
                while (start < last && stripped.indexOf(text.charAt(start)) >= 0) {
                    start++;
                }
                while (start < last && stripped.indexOf(text.charAt(last - 1)) >= 0) {
                    last--;
                }
                if (start < last) {
                    parts.add(Value.of(text.substring(start, last)));
                }
                start = end + 1;
            }
        }
        return new Value.Items(parts);
    }

    /** Each of the two places is a text with a comma, or two numbers. */
    private static Value geoDistance(List<Value> arguments) {
        GeoPoint from = GeoPoint.parse(arguments.getFirst().text());
        int rest = from == null ? 2 : 1;
        from = from == null ? place(arguments.subList(0, 2)) : from;
        GeoPoint to = place(arguments.subList(rest, arguments.size()));
        return Value.of(from == null || to == null ? Double.NaN : Math.round(from.metersTo(to) * 100) / 100.0);
    }

    private static @Nullable GeoPoint place(List<Value> parts) {
        return GeoPoint.parse(parts.stream().map(Value::text).collect(Collectors.joining(",")));
    }
}
