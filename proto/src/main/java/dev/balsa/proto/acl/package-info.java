/**
 * User permissions according to Redis' ACL rules. Replicas also evaluate them for the commands of scripts, so the same
 * rules must give the same result on every replica.
 */
@NullMarked
package dev.balsa.proto.acl;

import org.jspecify.annotations.NullMarked;
