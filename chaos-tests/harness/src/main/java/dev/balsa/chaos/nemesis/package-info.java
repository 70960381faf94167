/** The faults that are injected into a cluster while clients use it, one class per fault. */
@NullMarked
package dev.balsa.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
