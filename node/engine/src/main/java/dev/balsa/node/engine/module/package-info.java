/** The extension point for the value types that Redis implements in modules, such as JSON and Bloom filters. */
@NullMarked
package dev.balsa.node.engine.module;

import org.jspecify.annotations.NullMarked;
