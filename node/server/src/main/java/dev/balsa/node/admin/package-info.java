/** The administration commands, which inspect or control one node instead of running in a state machine. */
@NullMarked
package dev.balsa.node.admin;

import org.jspecify.annotations.NullMarked;
