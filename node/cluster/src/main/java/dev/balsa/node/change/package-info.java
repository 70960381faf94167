/** The administration service, which decides every change that an operator requests. */
@NullMarked
package dev.balsa.node.change;

import org.jspecify.annotations.NullMarked;
