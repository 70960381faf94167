/** Live migration from a running Redis: a full copy, then replication of each change until the cutover. */
@NullMarked
package dev.balsa.node.migrate;

import org.jspecify.annotations.NullMarked;
