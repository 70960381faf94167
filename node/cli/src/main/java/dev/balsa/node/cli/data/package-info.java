/** Commands that move data in and out: import, migrate, backup, restore and feed. */
@NullMarked
package dev.balsa.node.cli.data;

import org.jspecify.annotations.NullMarked;
