package dev.balsa.node.search;

/**
 * What an index has recorded for a key.
 *
 * @param length the number of words, each multiplied by the weight of its field
 */
record Document(String key, double score, long length, Sections sections) {}
