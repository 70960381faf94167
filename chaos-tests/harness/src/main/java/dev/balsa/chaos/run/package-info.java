/** A complete chaos run: the cluster, clients, faults, verdicts and report. */
@NullMarked
package dev.balsa.chaos.run;

import org.jspecify.annotations.NullMarked;
