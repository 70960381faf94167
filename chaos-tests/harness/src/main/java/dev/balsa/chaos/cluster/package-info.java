/** A cluster of real processes, and control over their network, disks and clocks. */
@NullMarked
package dev.balsa.chaos.cluster;

import org.jspecify.annotations.NullMarked;
