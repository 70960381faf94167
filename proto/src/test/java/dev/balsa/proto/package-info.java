/** Tests of rules that apply to all of proto. */
@NullMarked
package dev.balsa.proto;

import org.jspecify.annotations.NullMarked;
