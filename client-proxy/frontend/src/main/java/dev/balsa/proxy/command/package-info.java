/** Commands that the frontend executes itself: connection state, ACL users, Pub/Sub and client-side caching. */
@NullMarked
package dev.balsa.proxy.command;

import org.jspecify.annotations.NullMarked;
