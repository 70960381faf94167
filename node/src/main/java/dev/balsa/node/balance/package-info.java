/** Has leaders, replicas and slots go where load and memory are even. */
@NullMarked
package dev.balsa.node.balance;

import org.jspecify.annotations.NullMarked;
