/** Client-side caching: tracks the keys that clients cache and sends invalidations. */
@NullMarked
package dev.balsa.proxy.tracking;

import org.jspecify.annotations.NullMarked;
