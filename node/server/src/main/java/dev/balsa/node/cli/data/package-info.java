/** Commands that bring data in and out: import, migrate, backup, restore. */
@NullMarked
package dev.balsa.node.cli.data;

import org.jspecify.annotations.NullMarked;
