/** The controller that moves leaders, replicas and slots to balance load and memory. */
@NullMarked
package dev.balsa.node.controller.balance;

import org.jspecify.annotations.NullMarked;
