/** Test utilities for starting and talking to servers, shared by all modules. */
@NullMarked
package dev.balsa.testkit;

import org.jspecify.annotations.NullMarked;
