/** Checkers that verify a history against the guarantees and report a minimal counterexample for a violation. */
@NullMarked
package dev.balsa.chaos.check;

import org.jspecify.annotations.NullMarked;
