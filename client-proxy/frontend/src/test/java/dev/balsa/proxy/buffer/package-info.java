/** Tests. */
@NullMarked
package dev.balsa.proxy.buffer;

import org.jspecify.annotations.NullMarked;
