/** Tests. */
@NullMarked
package dev.balsa.proxy.search;

import org.jspecify.annotations.NullMarked;
