package dev.balsa.node.search;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UProperty;
import com.ibm.icu.lang.UScript;
import com.ibm.icu.text.Normalizer2;
import dev.balsa.proto.search.Letters;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 * Words end where the classes of Unicode Standard Annex #29 say so, with two changes. Punctuation inside a word, such
 * as an apostrophe, separates like its ASCII form. Scripts without spaces yield characters and overlapping bigrams:
 *
 *     東京の“Café”     ->     東 東京 | 京 京の | の | café
 *
 * A word is folded by NFKC_Casefold. All Unicode data come from ICU, so that every JDK finds the same words.
 */

/** Splits text that has no ASCII separators. Used for one text. */
final class UnicodeWords {
    /** Normalization can multiply the length of a text, so a longer word is only put in lower case. */
    private static final int NORMALIZED_MAX_BYTES = 1_024;

    private static final int GROWTH_MAX = 3;

    private final String text;
    private final Consumer<Token> visitor;

    /** The last character of a script without spaces, which waits for the next one. */
    private @Nullable Token held;

    /** The role of a character. */
    enum Kind {
        SEPARATOR,
        LETTER,
        /** Belongs to the character before it. */
        MARK,
        /** A character of a script without spaces. */
        UNSPACED,
        /** A word by itself. */
        EMOJI
    }

    private UnicodeWords(String text, Consumer<Token> visitor) {
        this.text = text;
        this.visitor = visitor;
    }

    /** @param text valid UTF-8, with one char for each byte */
    static void forEach(String text, Consumer<Token> visitor) {
        new UnicodeWords(text, visitor).split();
    }

    private void split() {
        Kind open = Kind.SEPARATOR;
        int start = 0;
        for (int at = 0; at < text.length(); at += length(text.charAt(at))) {
            Kind kind = kindOf(codePointAt(at));
            if (kind != Kind.MARK && (kind != Kind.LETTER || open != Kind.LETTER)) {
                end(open, start, at);
                open = kind;
                start = at;
            }
        }
        end(open, start, text.length());
        release("");
    }

    private void end(Kind kind, int start, int end) {
        String word = kind == Kind.SEPARATOR ? "" : fold(text.substring(start, end));
        release(kind == Kind.UNSPACED ? word : "");
        if (!word.isEmpty() && kind == Kind.UNSPACED) {
            held = new Token(word, start, end, "");
        } else if (!word.isEmpty()) {
            visitor.accept(new Token(word, start, end, ""));
        }
    }

    private void release(String next) {
        Token token = held;
        held = null;
        if (token != null) {
            visitor.accept(
                    new Token(token.word(), token.start(), token.end(), next.isEmpty() ? "" : token.word() + next));
        }
    }

    private static int length(char first) {
        return first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    }

    private int codePointAt(int at) {
        int length = length(text.charAt(at));
        int codePoint = text.charAt(at) & (length == 1 ? 0x7f : 0x7f >> length);
        for (int i = 1; i < length; i++) {
            codePoint = codePoint << 6 | text.charAt(at + i) & 0x3f;
        }
        return codePoint;
    }

    /** An ASCII separator arrives here only if it was escaped. */
    static Kind kindOf(int c) {
        if (c <= Byte.MAX_VALUE) {
            return Kind.LETTER;
        }
        int wordBreak = UCharacter.getIntPropertyValue(c, UProperty.WORD_BREAK);
        int lineBreak = UCharacter.getIntPropertyValue(c, UProperty.LINE_BREAK);
        if (wordBreak == UCharacter.WordBreak.EXTEND
                || wordBreak == UCharacter.WordBreak.FORMAT
                || wordBreak == UCharacter.WordBreak.ZWJ
                || lineBreak == UCharacter.LineBreak.JV
                || lineBreak == UCharacter.LineBreak.JT) {
            return Kind.MARK;
        }
        int script = UScript.getScript(c);
        if (wordBreak == UCharacter.WordBreak.KATAKANA
                || lineBreak == UCharacter.LineBreak.COMPLEX_CONTEXT
                || UCharacter.hasBinaryProperty(c, UProperty.IDEOGRAPHIC)
                || script == UScript.HAN
                || script == UScript.HIRAGANA
                || script == UScript.HANGUL) {
            return Kind.UNSPACED;
        }
        return switch (wordBreak) {
            case UCharacter.WordBreak.ALETTER,
                    UCharacter.WordBreak.HEBREW_LETTER,
                    UCharacter.WordBreak.NUMERIC,
                    UCharacter.WordBreak.EXTENDNUMLET,
                    UCharacter.WordBreak.REGIONAL_INDICATOR -> Kind.LETTER;
            default -> UCharacter.hasBinaryProperty(c, UProperty.EXTENDED_PICTOGRAPHIC) ? Kind.EMOJI : Kind.SEPARATOR;
        };
    }

    /** @param word valid UTF-8, with one char for each byte */
    static String fold(String word) {
        if (word.length() > NORMALIZED_MAX_BYTES) {
            return Letters.lower(word);
        }
        // The Turkish dotted I would otherwise keep its dot as a mark.
        String folded = Letters.encode(Normalizer2.getNFKCCasefoldInstance()
                .normalize(Letters.decode(word))
                .replace("i\u0307", "i"));
        return folded.length() > GROWTH_MAX * word.length() ? Letters.lower(word) : folded;
    }

    /** @param text valid UTF-8, with one char for each byte */
    static String lower(String text) {
        int[] letters =
                Letters.decode(text).codePoints().map(UCharacter::toLowerCase).toArray();
        return Letters.encode(new String(letters, 0, letters.length));
    }
}
