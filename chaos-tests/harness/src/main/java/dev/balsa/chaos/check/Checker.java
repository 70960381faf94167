package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;

/** Checks a complete history. Stateless. */
@FunctionalInterface
public interface Checker {
    Verdict check(History history);
}
