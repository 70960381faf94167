/** Replicated state other than keys: cluster metadata, transactions, client sessions, slots and scripts. */
@NullMarked
package dev.balsa.node.engine.state;

import org.jspecify.annotations.NullMarked;
