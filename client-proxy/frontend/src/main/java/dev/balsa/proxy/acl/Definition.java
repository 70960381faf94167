package dev.balsa.proxy.acl;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.resp.RespReply;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of all ACL users of a cluster. Immutable.
 *
 * @param version the number of changes; at 0, every process uses the users of its own configuration
 * @param rules by user name, in the format of {@link User#rules}
 */
public record Definition(long version, SortedMap<String, String> rules) {
    public Definition {
        rules = Collections.unmodifiableSortedMap(new TreeMap<>(rules));
    }

    /** Parses the reply of BALSA USERS or GETUSERS: a version, then names and rules. */
    public static Definition of(List<RespReply> items) {
        long version = items.getFirst() instanceof RespReply.Int(long number) ? number : 0;
        TreeMap<String, String> rules = new TreeMap<>();
        for (int i = 1; i + 1 < items.size(); i += 2) {
            rules.put(text(items.get(i)), text(items.get(i + 1)));
        }
        return new Definition(version, rules);
    }

    private static String text(RespReply reply) {
        return reply instanceof RespReply.Bulk bulk ? new String(bulk.bytes(), StandardCharsets.ISO_8859_1) : "";
    }

    /** Omits password hashes, because records may be logged. */
    @Override
    public String toString() {
        return "Definition[" + version + ", " + rules.keySet() + "]";
    }
}
