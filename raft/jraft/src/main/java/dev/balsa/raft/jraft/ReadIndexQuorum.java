package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.List;

/**
 * Counts the confirmations of one ReadIndex round. It queries only as many members as are needed, and all the others
 * when one refuses, is unreachable or is slow. A round completes once: as confirmed, or as failed as soon as too few
 * members remain to form a quorum.
 *
 * <p>Thread-safe by its monitor; the completion callbacks run outside it.
 */
abstract class ReadIndexQuorum {
    private final List<Endpoint> others;
    /** The start position in {@link #others}; fixed for the round, so that no member is queried or counted twice. */
    private final int first;

    private int missing;
    private int asked;
    private int out;
    private boolean over;

    /**
     * @param first the index of the member of {@code others} to query first
     * @param missing the number of confirmations needed, at least 1
     */
    ReadIndexQuorum(List<Endpoint> others, int first, int missing) {
        this.others = others;
        this.first = first;
        this.missing = missing;
    }

    /** Queries one member. {@code answer} gets a Boolean or an error asynchronously, never on the caller's stack. */
    abstract void send(Endpoint endpoint, InvokeCallback answer) throws RemotingException;

    /** @param last the member that completed the quorum */
    abstract void confirmed(Endpoint last);

    abstract void hopeless();

    void start() {
        int needed;
        synchronized (this) {
            needed = missing;
        }
        ask(needed);
    }

    /** Queries all remaining members, which may respond sooner than a slow one. */
    void askOthers() {
        ask(others.size());
    }

    private void ask(int more) {
        boolean ended;
        synchronized (this) {
            int until = Math.min(others.size(), asked + more);
            while (asked < until && !over) {
                Endpoint endpoint = others.get((first + asked++) % others.size());
                try {
                    send(endpoint, (yes, error) -> answered(endpoint, Boolean.TRUE.equals(yes)));
                    out++;
                } catch (RemotingException e) {
                    until = Math.min(others.size(), until + 1);
                }
            }
            ended = !over && out < missing;
            over |= ended;
        }
        if (ended) {
            hopeless();
        }
    }

    private void answered(Endpoint endpoint, boolean yes) {
        boolean ended;
        synchronized (this) {
            if (over) {
                return;
            }
            out--;
            missing -= yes ? 1 : 0;
            ended = missing == 0;
            over = ended;
        }
        if (ended) {
            confirmed(endpoint);
        } else if (!yes) {
            askOthers();
        }
    }
}
