/** The queries and requests that commands send to a running cluster. */
@NullMarked
package dev.balsa.node.cli.remote;

import org.jspecify.annotations.NullMarked;
