/** Workloads, which generate client operations and provide the checkers for their histories. */
@NullMarked
package dev.balsa.chaos.workload;

import org.jspecify.annotations.NullMarked;
