/** The error that a user can fix. */
@NullMarked
package dev.balsa.proto.error;

import org.jspecify.annotations.NullMarked;
