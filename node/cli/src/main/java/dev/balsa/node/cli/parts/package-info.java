/** Code shared by all commands. */
@NullMarked
package dev.balsa.node.cli.parts;

import org.jspecify.annotations.NullMarked;
