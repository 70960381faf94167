/** What tests of this module and of those above put around a backend. */
@NullMarked
package dev.balsa.proxy.testkit;

import org.jspecify.annotations.NullMarked;
