/** Tests of invalidation messages for client-side caching. */
@NullMarked
package dev.balsa.proxy.tracking;

import org.jspecify.annotations.NullMarked;
