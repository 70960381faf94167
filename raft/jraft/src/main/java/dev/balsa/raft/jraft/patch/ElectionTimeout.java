package dev.balsa.raft.jraft.patch;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.Utils;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/*
 * The problem: a leader records the time of its oldest reply from a quorum, which is Long.MAX_VALUE for a quorum of
 * one. While a sole member adds a second, it checks both configurations, and the old one after it has stepped down for
 * the new one. As a follower, it takes that time for its last contact with a leader, and so never campaigns again.
 */

/** Controls a follower's election timeout, which JRaft counts from its last contact with a leader. Stateless. */
public final class ElectionTimeout {
    private static final Field LAST_CONTACT;

    private static final Method CHECK;

    static {
        try {
            LAST_CONTACT = PrivateField.LAST_LEADER_CONTACT.field();
            CHECK = NodeImpl.class.getDeclaredMethod("handleElectionTimeout");
            CHECK.setAccessible(true);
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

    /** Makes the node forget its last contact with a leader, so that it supports a PreVote. */
    public static void expire(Node node) {
        try {
            // The timeout may grow, which must not revive the contact.
            LAST_CONTACT.setLong(node, Utils.monotonicMs() - Integer.MAX_VALUE);
        } catch (IllegalAccessException e) {
            throw PrivateField.unsupported(e);
        }
    }

    /** Does what the election timer does: a follower whose timeout has expired begins a PreVote. May block. */
    public static void check(Node node) {
        try {
            CHECK.invoke(node);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("the PreVote failed", e.getCause());
        } catch (IllegalAccessException e) {
            throw PrivateField.unsupported(e);
        }
    }
}
