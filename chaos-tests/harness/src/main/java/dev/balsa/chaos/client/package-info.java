/** Clients that classify each operation as succeeded, failed or indeterminate. */
@NullMarked
package dev.balsa.chaos.client;

import org.jspecify.annotations.NullMarked;
