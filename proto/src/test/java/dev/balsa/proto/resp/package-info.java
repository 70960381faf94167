/** Tests of the encoding of requests and replies. */
@NullMarked
package dev.balsa.proto.resp;

import org.jspecify.annotations.NullMarked;
