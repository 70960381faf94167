/** The port for people and machines that look after a process: whether it is alive and ready, and its figures. */
@NullMarked
package dev.balsa.proxy.http;

import org.jspecify.annotations.NullMarked;
