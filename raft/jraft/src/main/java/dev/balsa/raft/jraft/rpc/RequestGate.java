package dev.balsa.raft.jraft.rpc;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/** Decides which requests pass between the local replicas and their peers. Thread-safe; called on any thread. */
public interface RequestGate {
    RequestGate OPEN = new RequestGate() {};

    /** Returns the reason why a local replica must not send the request, or null. */
    default @Nullable String refusalToSend(Message request) {
        return null;
    }

    /** Returns the reason why a local replica must not see the request, or null. */
    default @Nullable String refusalToHandle(Message request) {
        return null;
    }

    /** Called when a process with another cluster name has connected. Its connection is closed. */
    default void onOtherCluster(String remoteAddress) {}
}
