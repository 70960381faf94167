package dev.balsa.node.search;

/**
 * What a document has in one field. It does not depend on the other fields, so a change of those keeps it.
 *
 * @param field the number of the field, or {@link Term#EXPIRY}
 * @param terms with positions that count from the start of the field
 * @param span the number of positions that the field takes
 * @param fingerprint identifies the text that was analyzed; empty if it is cheap to analyze again
 */
record Section(int field, Terms terms, int span, int words, String fingerprint) {}
