/** Node configuration: the directives, their types and limits, and the startup values. */
@NullMarked
package dev.balsa.node.config;

import org.jspecify.annotations.NullMarked;
