/** {@code balsa cluster}: nodes that come, go and lead, groups, slots. */
@NullMarked
package dev.balsa.node.cli.cluster;

import org.jspecify.annotations.NullMarked;
