/** Files in a node's directory beside those of its groups. */
@NullMarked
package dev.balsa.node.files;

import org.jspecify.annotations.NullMarked;
