/** Fixtures for testing a backend, used by this module and by those that depend on it. */
@NullMarked
package dev.balsa.proxy.testkit;

import org.jspecify.annotations.NullMarked;
