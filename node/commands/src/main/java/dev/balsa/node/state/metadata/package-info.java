/** The cluster metadata, which the metadata group stores. */
@NullMarked
package dev.balsa.node.state.metadata;

import org.jspecify.annotations.NullMarked;
