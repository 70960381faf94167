/** JSONPath (RFC 9535), with the extensions and the legacy paths of Redis. */
@NullMarked
package dev.balsa.node.type.jsonpath;

import org.jspecify.annotations.NullMarked;
