/** Preparation of scripts before they are sent to their group. */
@NullMarked
package dev.balsa.proxy.script;

import org.jspecify.annotations.NullMarked;
