package dev.balsa.proxy.transport;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Looks up names of hosts for outgoing connections, anew for each: a node may have another address after every
 * restart. A look-up may take seconds, so it has a thread of its own and never an event loop's; those who want the
 * same name share one. Thread-safe.
 */
public final class HostNames extends AddressResolverGroup<InetSocketAddress> {
    /** One for the process: it holds nothing but look-ups under way. */
    public static final HostNames INSTANCE = new HostNames();
    /** What the JVM remembers names for: enough for links that are opened together. */
    private static final String REMEMBERED_SECONDS = "1";

    private final ConcurrentMap<String, CompletableFuture<InetAddress>> underWay = new ConcurrentHashMap<>();

    private HostNames() {}

    /** The JVM remembers names for 30 s, and unknown ones for 10: no longer. Comes before anything is looked up. */
    public static void forgetSoon() {
        for (String name : List.of("networkaddress.cache.ttl", "networkaddress.cache.negative.ttl")) {
            Security.setProperty(name, REMEMBERED_SECONDS);
        }
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new Lookup(executor).asAddressResolver();
    }

    private CompletableFuture<InetAddress> find(String name) {
        CompletableFuture<InetAddress> mine = new CompletableFuture<>();
        CompletableFuture<InetAddress> other = underWay.putIfAbsent(name, mine);
        if (other != null) {
            return other;
        }
        Thread.ofPlatform().daemon().name("balsa-lookup").start(() -> {
            try {
                InetAddress found = InetAddress.getByName(name);
                underWay.remove(name);
                mine.complete(found);
            } catch (UnknownHostException | RuntimeException e) {
                underWay.remove(name);
                mine.completeExceptionally(e);
            }
        });
        return mine;
    }

    private final class Lookup extends InetNameResolver {
        Lookup(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String name, Promise<InetAddress> promise) throws Exception {
            byte[] literal = NetUtil.createByteArrayFromIpAddressString(name);
            if (literal != null) {
                promise.setSuccess(InetAddress.getByAddress(name, literal));
                return;
            }
            var _ = find(name).whenComplete((found, failure) -> {
                if (failure == null) {
                    promise.trySuccess(found);
                } else {
                    promise.tryFailure(new UnknownHostException("no host has the name " + name));
                }
            });
        }

        @Override
        protected void doResolveAll(String name, Promise<List<InetAddress>> promise) throws Exception {
            Promise<InetAddress> one = executor().newPromise();
            var _ = one.addListener(_ -> {
                if (one.isSuccess()) {
                    promise.trySuccess(List.of(one.getNow()));
                } else {
                    promise.tryFailure(one.cause());
                }
            });
            doResolve(name, one);
        }
    }
}
