/** Error reporting of the command line. */
@NullMarked
package dev.balsa.node.cli.error;

import org.jspecify.annotations.NullMarked;
