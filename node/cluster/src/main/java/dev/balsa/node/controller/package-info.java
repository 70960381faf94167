/** Controllers that reconcile the cluster with its desired state, one idempotent step at a time. */
@NullMarked
package dev.balsa.node.controller;

import org.jspecify.annotations.NullMarked;
