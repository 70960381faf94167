/** From the text of a script to the instructions that run. */
@NullMarked
package dev.balsa.node.lua.parse;

import org.jspecify.annotations.NullMarked;
