/** What all commands are made of. */
@NullMarked
package dev.balsa.node.cli.parts;

import org.jspecify.annotations.NullMarked;
