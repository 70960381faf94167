/**
 * Data structures and the keyspace. Depends only on the JDK, and is deterministic: it uses no clock, randomness,
 * threads or hash iteration order.
 */
@NullMarked
package dev.balsa.node.engine;

import org.jspecify.annotations.NullMarked;
