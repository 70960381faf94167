/**
 * The ACL users of a process, their replication through the cluster, and the ACL log. The semantics of rules are in
 * {@code proto}.
 */
@NullMarked
package dev.balsa.proxy.acl;

import org.jspecify.annotations.NullMarked;
