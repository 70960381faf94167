package dev.balsa.node.type.jsonpath;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The functions {@code match} and {@code search}, and the operator {@code =~}. RE2 matches in linear time. In a
 * function, an invalid pattern matches nothing, as the RFC requires. Owned by one thread, because it caches the last
 * pattern.
 */
final class RegexMatch implements Expression.Test {
    /** The limit for a pattern with its counted repetitions written out. It bounds the time and the stack of RE2. */
    private static final int EXPANDED_MAX = 2_500;

    private static final int COMPILE_STEPS = 20;
    private static final int COMPARISONS_PER_STEP = 16;

    private final Expression.Operand subject;
    private final Expression.Operand source;
    private final Form form;
    private String compiled = "";
    private @Nullable Pattern pattern = Pattern.compile("");
    private long expanded;

    /** Only {@code MATCH} requires that the pattern matches the whole string. */
    enum Form {
        MATCH,
        SEARCH,
        OPERATOR
    }

    RegexMatch(Expression.Operand subject, Expression.Operand source, Form form) {
        this.subject = subject;
        this.source = source;
        this.form = form;
    }

    @Override
    public boolean holds(Node current, Query.Scope scope) {
        String text = text(subject.value(current, scope), scope);
        String regex = text(source.value(current, scope), scope);
        if (text == null || regex == null) {
            return false;
        }
        if (!regex.equals(compiled)) {
            compile(regex, scope.budget());
        }
        scope.budget().spend((1 + expanded) * text.length() / COMPARISONS_PER_STEP);
        return pattern != null
                && (form == Form.MATCH
                        ? pattern.matches(text)
                        : pattern.matcher(text).find());
    }

    private static @Nullable String text(@Nullable JsonValue value, Query.Scope scope) {
        if (value == null || value.type() != JsonValue.Type.STRING) {
            return null;
        }
        scope.budget().spend(1 + value.size() / Long.SIZE);
        return new String(value.utf8(), StandardCharsets.UTF_8);
    }

    private void compile(String regex, Budget budget) {
        String translated = translate(regex);
        budget.spend(COMPILE_STEPS * (1 + expanded));
        try {
            pattern = Pattern.compile(translated);
        } catch (PatternSyntaxException e) {
            if (form == Form.OPERATOR) {
                throw new ModuleException("ERR invalid regular expression: " + e.getDescription());
            }
            pattern = null;
        }
        compiled = regex;
    }

    /** Makes a dot exclude both line ends, as in I-Regexp (RFC 9485), and computes the expanded size. */
    private String translate(String regex) {
        StringBuilder translated = new StringBuilder();
        ArrayDeque<Long> groupStarts = new ArrayDeque<>();
        boolean inClass = false;
        long lastAtom = 1;
        expanded = 0;
        for (int i = 0; i < regex.length(); i++) {
            char c = regex.charAt(i);
            translated.append(c == '.' && !inClass && !regex.startsWith("(?s") ? "[^\\n\\r]" : c);
            long atom = 1;
            expanded++;
            if (c == '\\' && i + 1 < regex.length()) {
                translated.append(regex.charAt(++i));
            } else if (c == '[' || inClass) {
                inClass = c != ']';
            } else if (c == '(') {
                groupStarts.push(expanded - 1);
            } else if (c == ')' && !groupStarts.isEmpty()) {
                atom = expanded - groupStarts.pop();
            } else if (c == '{') {
                expanded += lastAtom * repetitions(regex, i + 1);
            }
            lastAtom = atom;
            if (expanded > EXPANDED_MAX) {
                throw ModuleException.limit("ERR a regular expression in the JSON path is longer than " + EXPANDED_MAX
                        + " characters with its repetitions written out");
            }
        }
        return translated.toString();
    }

    /** Returns the larger number of {@code n,m} at {@code start}. */
    private static long repetitions(String regex, int start) {
        long most = 0;
        long number = 0;
        for (int i = start; i < regex.length() && "0123456789,".indexOf(regex.charAt(i)) >= 0; i++) {
            number = regex.charAt(i) == ',' ? 0 : Math.min(EXPANDED_MAX, number * 10 + regex.charAt(i) - '0');
            most = Math.max(most, number);
        }
        return most;
    }
}
