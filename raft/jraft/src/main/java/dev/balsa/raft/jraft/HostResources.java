package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import dev.balsa.raft.jraft.patch.LogThread;
import dev.balsa.raft.log.Journal;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The resources that the groups of a process share.
 *
 * @param workers run tasks that may block
 * @param contactWriter runs the rounds of each {@link OldCopyCheck}, which wait for the disk
 * @param journal null, as is {@code logThread}, unless the logs are synced together
 * @param mayBootstrap false while new replicas wait to be contacted by an existing group
 * @param starting true while the process cannot serve clients, so that other members should lead
 */
record HostResources(
        RpcPort port,
        AddressBook book,
        Executor workers,
        Executor contactWriter,
        FixedThreadsExecutorGroup senders,
        @Nullable Journal journal,
        @Nullable LogThread logThread,
        HostLeases leases,
        BooleanSupplier mayBootstrap,
        BooleanSupplier starting) {
    /** See {@link dev.balsa.raft.Slowness#extraWaitMillis}. */
    long extraWaitMillis() {
        return port.rpc().delays().extraWaitMillis(System.nanoTime());
    }
}
