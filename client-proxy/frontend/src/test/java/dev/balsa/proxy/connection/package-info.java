/** Tests. */
@NullMarked
package dev.balsa.proxy.connection;

import org.jspecify.annotations.NullMarked;
