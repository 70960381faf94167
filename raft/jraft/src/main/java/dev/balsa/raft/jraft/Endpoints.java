package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.RaftStartException;

/** Parses Raft addresses. */
final class Endpoints {
    private Endpoints() {}

    static Endpoint parse(String address) {
        int colon = address.lastIndexOf(':');
        try {
            return new Endpoint(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw new RaftStartException("'" + address + "' is not a valid Raft address: expected host:port", e);
        }
    }
}
