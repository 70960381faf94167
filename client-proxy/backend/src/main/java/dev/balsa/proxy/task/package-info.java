/** Supervision of background threads and periodic tasks. */
@NullMarked
package dev.balsa.proxy.task;

import org.jspecify.annotations.NullMarked;
