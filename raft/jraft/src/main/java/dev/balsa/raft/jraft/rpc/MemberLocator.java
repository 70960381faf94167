package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.util.Endpoint;
import java.util.List;

/**
 * Tells where the members are that JRaft names by endpoints at which they were once. Called for each request: must be
 * quick.
 */
public interface MemberLocator {
    /** Everybody is where his name says. */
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

    /** Where to connect to for an endpoint that JRaft names. */
    Endpoint locate(Endpoint named);

    /** What JRaft calls those who are at an address. */
    List<Endpoint> namesAt(Endpoint address);
}
