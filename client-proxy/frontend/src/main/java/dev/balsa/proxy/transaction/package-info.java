/** Transactions: commands are queued from MULTI to EXEC and sent to their group as one. */
@NullMarked
package dev.balsa.proxy.transaction;

import org.jspecify.annotations.NullMarked;
