package dev.balsa.proxy.acl;

import java.util.SortedMap;

/** The change that an ACL command would make, before the cluster has committed it. Immutable. */
public sealed interface Plan {
    /** @param line the error, with its code but without the leading minus */
    record Refused(String line) implements Plan {}

    /**
     * @param expected the version on which the change is based; if the version has changed, a new plan is needed
     * @param rules by user name, empty for users to delete; at version 0 it contains all users
     * @param deleted the number of users that the change deletes
     */
    record Change(long expected, SortedMap<String, String> rules, int deleted) implements Plan {}
}
