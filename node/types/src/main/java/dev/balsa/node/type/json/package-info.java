/** JSON documents: their packed form, the trees of large ones, and the conversion from and to text. */
@NullMarked
package dev.balsa.node.type.json;

import org.jspecify.annotations.NullMarked;
