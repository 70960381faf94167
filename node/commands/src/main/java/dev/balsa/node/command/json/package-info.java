/** The commands of JSON documents. */
@NullMarked
package dev.balsa.node.command.json;

import org.jspecify.annotations.NullMarked;
