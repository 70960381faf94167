/** MULTI to EXEC: commands are kept, and go to their group as one. */
@NullMarked
package dev.balsa.proxy.transaction;

import org.jspecify.annotations.NullMarked;
