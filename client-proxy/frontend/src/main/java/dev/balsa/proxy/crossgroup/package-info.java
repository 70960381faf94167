/** Commands that no single group serves: fan-outs, blocking reads over several groups, and transactions. */
@NullMarked
package dev.balsa.proxy.crossgroup;

import org.jspecify.annotations.NullMarked;
