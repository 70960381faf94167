/** What is done for scripts before they go to their group. */
@NullMarked
package dev.balsa.proxy.script;

import org.jspecify.annotations.NullMarked;
