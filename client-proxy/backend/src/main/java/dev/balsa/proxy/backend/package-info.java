/** Local and remote backends that execute commands, their requests, and the frontend's view of the cluster. */
@NullMarked
package dev.balsa.proxy.backend;

import org.jspecify.annotations.NullMarked;
