@NullMarked
package dev.balsa.proxy.transport;

import org.jspecify.annotations.NullMarked;
