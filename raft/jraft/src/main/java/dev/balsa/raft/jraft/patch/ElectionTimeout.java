package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.util.Utils;
import java.lang.reflect.Field;

/*
 * The problem: a leader records the time of its oldest reply from a quorum, which is Long.MAX_VALUE for a quorum of
 * one. While a sole member adds a second, it checks both configurations, and the old one after it has stepped down for
 * the new one. As a follower, it takes that time for its last contact with a leader, and so never campaigns again.
 */

/** Lets the election timeout expire although the last contact with a leader lies in the future. Stateless. */
public final class ElectionTimeout {
    private static final Field LAST_CONTACT;

    static {
        try {
            LAST_CONTACT = PrivateField.LAST_LEADER_CONTACT.field();
        } catch (ReflectiveOperationException e) {
            throw PrivateField.unsupported(e);
        }
    }

    private ElectionTimeout() {}

    /** Called periodically while the node knows no leader. */
    public static void repair(Node node) {
        try {
            if (LAST_CONTACT.getLong(node) > Utils.monotonicMs()) {
                LAST_CONTACT.setLong(node, Utils.monotonicMs());
            }
        } catch (IllegalAccessException e) {
            throw PrivateField.unsupported(e);
        }
    }
}
