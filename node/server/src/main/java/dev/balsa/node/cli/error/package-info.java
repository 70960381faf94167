/** What ends a command: an error of its user, or a failure. */
@NullMarked
package dev.balsa.node.cli.error;

import org.jspecify.annotations.NullMarked;
