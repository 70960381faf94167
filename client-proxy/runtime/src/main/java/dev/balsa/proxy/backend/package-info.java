/** What serves commands, here or elsewhere, what it is asked, and what a frontend sees of the cluster. */
@NullMarked
package dev.balsa.proxy.backend;

import org.jspecify.annotations.NullMarked;
