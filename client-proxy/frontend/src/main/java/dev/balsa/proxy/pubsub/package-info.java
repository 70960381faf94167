/** Pub/Sub channels and their subscribers: this process's connections, and other processes through links. */
@NullMarked
package dev.balsa.proxy.pubsub;

import org.jspecify.annotations.NullMarked;
