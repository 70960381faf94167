/** Copies of everything at one moment, and each change behind them, in a folder or a bucket; and the way back. */
@NullMarked
package dev.balsa.node.backup;

import org.jspecify.annotations.NullMarked;
