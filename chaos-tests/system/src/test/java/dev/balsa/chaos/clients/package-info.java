/** Tests of popular clients against a cluster of processes. */
@NullMarked
package dev.balsa.chaos.clients;

import org.jspecify.annotations.NullMarked;
