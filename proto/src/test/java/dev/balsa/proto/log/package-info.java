/** Tests of log entries. */
@NullMarked
package dev.balsa.proto.log;

import org.jspecify.annotations.NullMarked;
