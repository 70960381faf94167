/** What commands ask a running cluster, and how. */
@NullMarked
package dev.balsa.node.cli.remote;

import org.jspecify.annotations.NullMarked;
