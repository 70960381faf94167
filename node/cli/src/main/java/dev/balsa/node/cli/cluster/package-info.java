/** {@code balsa cluster}: membership, leadership, groups and slots. */
@NullMarked
package dev.balsa.node.cli.cluster;

import org.jspecify.annotations.NullMarked;
