/** Tests. */
@NullMarked
package dev.balsa.proxy.frontend;

import org.jspecify.annotations.NullMarked;
