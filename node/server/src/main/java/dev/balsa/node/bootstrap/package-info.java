/**
 * What a node establishes from its directory and configuration before its replicas start: identity, version and map.
 */
@NullMarked
package dev.balsa.node.bootstrap;

import org.jspecify.annotations.NullMarked;
