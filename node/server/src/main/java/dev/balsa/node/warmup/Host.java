package dev.balsa.node.warmup;

import dev.balsa.node.Node;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendStats;
import dev.balsa.raft.GroupStatus;
import java.util.regex.Pattern;

/** The real node or proxy, as far as the warm-up observes it. Used by the warm-up's thread. */
interface Host {
    /** Commands that probes, monitors and the other processes of a cluster send to an idle server. */
    Pattern HOUSEKEEPING = Pattern.compile("(auth|balsa|client|cluster|command|config|hello|info|ping|role)(\\|.*)?");

    /** Returns whether every replica has a leader and has applied its log, and no follower is catching up. */
    boolean isReady();

    boolean isStopped();

    /** Returns a count that grows with the requests of clients. */
    long requests();

    /** Returns a count that grows with the writes of clients, whichever node receives them, and with a log replay. */
    long entries();

    private static long requests(Frontend frontend) {
        return frontend.stats().commandStats().stream()
                .filter(command -> !HOUSEKEEPING.matcher(command.name()).matches())
                .mapToLong(FrontendStats.CommandStat::calls)
                .sum();
    }

    record OfNode(Node node) implements Host {
        @Override
        public boolean isReady() {
            return node.state().groups().stream().allMatch(group -> group.leader() != null && isCurrent(group.raft()));
        }

        private static boolean isCurrent(GroupStatus raft) {
            return raft.problem() == null
                    && raft.appliedIndex() >= raft.committedIndex()
                    && raft.followers().stream().allMatch(follower -> !follower.alive() || follower.isUpToDate());
        }

        @Override
        public boolean isStopped() {
            return node.isStopped();
        }

        @Override
        public long requests() {
            return Host.requests(node.state().frontend());
        }

        @Override
        public long entries() {
            return node.state().groups().stream()
                    .mapToLong(group -> group.raft().lastIndex())
                    .sum();
        }
    }

    record OfProxy(Frontend frontend) implements Host {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isStopped() {
            return false;
        }

        @Override
        public long requests() {
            return Host.requests(frontend);
        }

        @Override
        public long entries() {
            return 0;
        }
    }
}
