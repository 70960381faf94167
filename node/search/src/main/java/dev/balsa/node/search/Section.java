package dev.balsa.node.search;

/**
 * What a document has in one field. It does not depend on the other fields, so a change of those keeps it.
 *
 * @param field the number of the field, or {@link Term#EXPIRY}
 * @param terms the values that are not text
 * @param text with positions that count from the start of the field
 * @param span the number of positions that the field takes
 * @param fingerprint identifies the text that was analyzed; empty if it is cheap to analyze again
 */
record Section(int field, Terms terms, Text text, int span, int words, String fingerprint) {
    static Section of(int field, Terms terms) {
        return new Section(field, terms, Text.NONE, 0, 0, "");
    }

    boolean isEmpty() {
        return terms.size() == 0 && text.size() == 0 && span == 0;
    }
}
