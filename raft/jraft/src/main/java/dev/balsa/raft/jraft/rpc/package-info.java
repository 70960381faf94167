/**
 * The transport between replicas: JRaft's RPC interfaces on Netty, without a thread handoff on the path of a log entry.
 *
 * <p>Usage:
 *
 * <pre>{@code
 * RaftRpc rpc = RaftRpc.open(RpcConfig.defaults("my-cluster").withSecret(secret).withTls(tls));
 * RpcServer server = rpc.server(endpoint);        // every processor of a replica is registered
 * NodeOptions options = rpc.nodeOptions();        // a NodeOptions that carries rpc; fill it in as usual
 * new RaftGroupService(group, self, options, server, true).start(false);   // server.init(null) once, before
 * ...
 * rpc.close();                                    // after the groups have been shut down
 * }</pre>
 *
 * <p>JRaft finds {@link dev.balsa.raft.jraft.rpc.NettyRaftRpcFactory} through its service loader. Nothing is global:
 * the factory has no state, and a client gets its {@link dev.balsa.raft.jraft.rpc.RaftRpc} from the options of its
 * node, so the replicas of many processes can run in one JVM with different secrets, certificates and loops.
 *
 * <p>The components, from the outside in: {@code RaftRpc} (process-wide loops, timers, lanes and peers),
 * {@code NettyRpcClient} and {@code NettyRpcServer} (JRaft's view), {@code RpcPeer} (the one connection to an endpoint
 * and its pending calls), {@code ServerConnection} (an accepted connection), {@code FrameDecoder}, {@code FrameWriter}
 * and {@code Frames} (bytes), {@code MessageType} (the codes of JRaft's messages and the thread that handles each),
 * {@code Handshake} (authentication).
 *
 * <p>The message type determines the handling thread; {@link dev.balsa.raft.jraft.rpc.MessageType} gives the reasons.
 */
@NullMarked
package dev.balsa.raft.jraft.rpc;

import org.jspecify.annotations.NullMarked;
