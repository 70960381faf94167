/** The simulated disks: real files, of which a power failure keeps only what was synced for certain. */
@NullMarked
package dev.balsa.chaos.simulation.disk;

import org.jspecify.annotations.NullMarked;
