package dev.balsa.raft.jraft.rpc;

import java.net.SocketAddress;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a process's Raft transport. Immutable.
 *
 * @param clusterName both ends of a connection must name the same cluster
 * @param name the {@code host:port} by which other processes know this one; empty to announce none
 * @param asksNames whether this process also knows the others by such names. A connection is then valid only if the
 *     responder has the expected name, because the host behind a name can change
 * @param secret both ends must know it; empty for none. It is never sent: each end proves that it knows it
 * @param alternateSecret also accepted from clients, during a rotation; empty for none
 * @param admits whether the secret is currently a valid credential for a peer at that address
 * @param tls mutual TLS, or null for plaintext TCP
 * @param loopThreads event loops for all Raft connections of the process; unused if loops are given
 */
public record RpcConfig(
        String clusterName,
        String name,
        boolean asksNames,
        String secret,
        String alternateSecret,
        Predicate<SocketAddress> admits,
        @Nullable RaftTls tls,
        int loopThreads,
        RpcLimits limits,
        RpcTimes times) {
    /** One loop, no secret, plaintext TCP, default limits and timeouts. */
    public static RpcConfig defaults(String clusterName) {
        return new RpcConfig(clusterName, "", false, "", "", _ -> true, null, 1, RpcLimits.DEFAULT, RpcTimes.DEFAULT);
    }

    public RpcConfig withName(String newName, boolean asks) {
        return new RpcConfig(
                clusterName, newName, asks, secret, alternateSecret, admits, tls, loopThreads, limits, times);
    }

    public RpcConfig withSecret(String newSecret) {
        return withSecret(newSecret, admits);
    }

    public RpcConfig withSecret(String newSecret, Predicate<SocketAddress> newAdmits) {
        return new RpcConfig(
                clusterName, name, asksNames, newSecret, alternateSecret, newAdmits, tls, loopThreads, limits, times);
    }

    public RpcConfig withAlternateSecret(String alternate) {
        return new RpcConfig(clusterName, name, asksNames, secret, alternate, admits, tls, loopThreads, limits, times);
    }

    public RpcConfig withTls(@Nullable RaftTls newTls) {
        return new RpcConfig(
                clusterName, name, asksNames, secret, alternateSecret, admits, newTls, loopThreads, limits, times);
    }

    public RpcConfig withLimits(RpcLimits newLimits) {
        return new RpcConfig(
                clusterName, name, asksNames, secret, alternateSecret, admits, tls, loopThreads, newLimits, times);
    }

    public RpcConfig withTimes(RpcTimes newTimes) {
        return new RpcConfig(
                clusterName, name, asksNames, secret, alternateSecret, admits, tls, loopThreads, limits, newTimes);
    }

    /** Omits the secret, because records end up in logs. */
    @Override
    public String toString() {
        String known = secret.isEmpty() ? "none" : "***";
        return "RpcConfig[clusterName=" + clusterName + ", name=" + name + ", secret=" + known + ", tls="
                + (tls != null) + ", loopThreads=" + loopThreads + ", " + limits + ", " + times + "]";
    }
}
