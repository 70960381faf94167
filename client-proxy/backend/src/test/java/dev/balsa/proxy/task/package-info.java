/** Tests. */
@NullMarked
package dev.balsa.proxy.task;

import org.jspecify.annotations.NullMarked;
