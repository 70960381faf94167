package dev.balsa.proxy.config;

/** The result of validating a directive's value. */
public sealed interface Checked {
    /** The value in canonical form, which CONFIG GET shows and the accessors parse. */
    record Good(String text) implements Checked {}

    /** The reason for the rejection, in Redis' wording where there is one. */
    record Bad(String reason) implements Checked {}
}
