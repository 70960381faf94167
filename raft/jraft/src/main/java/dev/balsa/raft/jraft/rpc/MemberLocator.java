package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.util.Endpoint;
import java.util.List;

/**
 * Resolves the endpoints by which JRaft names members to their current addresses. Called for each request, so it must
 * be fast.
 */
public interface MemberLocator {
    /** The locator for members whose addresses equal their names. */
    MemberLocator UNMOVED = new MemberLocator() {
        @Override
        public Endpoint locate(Endpoint named) {
            return named;
        }

        @Override
        public List<Endpoint> namesAt(Endpoint address) {
            return List.of(address);
        }
    };

    /** Returns the address to connect to for an endpoint that JRaft names. */
    Endpoint locate(Endpoint named);

    /** Returns JRaft's names of the members at an address. */
    List<Endpoint> namesAt(Endpoint address);
}
