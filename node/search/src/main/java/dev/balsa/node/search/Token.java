package dev.balsa.node.search;

/**
 * A word of a text. In a script without spaces, such as Chinese, each character is one.
 *
 * @param word in folded case
 * @param start the offset of the word in the text
 * @param bigram the word and the next one if both are such characters and adjacent; otherwise empty
 */
record Token(String word, int start, int end, String bigram) {}
