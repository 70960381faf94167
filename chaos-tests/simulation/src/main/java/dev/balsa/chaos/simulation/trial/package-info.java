/** What the tiers share: machines, failures, episodes, and the course of a run. */
@NullMarked
package dev.balsa.chaos.simulation.trial;

import org.jspecify.annotations.NullMarked;
