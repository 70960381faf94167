/** Tests of the package that users install, unpacked outside the checkout. */
@NullMarked
package dev.balsa.chaos.shipped;

import org.jspecify.annotations.NullMarked;
