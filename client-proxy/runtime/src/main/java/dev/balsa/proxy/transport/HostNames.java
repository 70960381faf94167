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
 * Resolves the host name for each outgoing connection, because a node's address may change with every restart. A lookup
 * can take seconds, so it runs on its own thread, never on an event loop. Concurrent lookups of the same name are
 * shared. Thread-safe.
 */
public final class HostNames extends AddressResolverGroup<InetSocketAddress> {
    /** The process-wide instance. It holds only the lookups in progress. */
    public static final HostNames INSTANCE = new HostNames();
    /** The TTL of the JVM's DNS cache: long enough for links that are opened together. */
    private static final String REMEMBERED_SECONDS = "1";

    private final ConcurrentMap<String, CompletableFuture<InetAddress>> inProgress = new ConcurrentHashMap<>();

    private HostNames() {}

    /** Shortens the JVM's DNS cache TTL (by default 30 s, and 10 s for failures). Must precede the first lookup. */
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
        CompletableFuture<InetAddress> other = inProgress.putIfAbsent(name, mine);
        if (other != null) {
            return other;
        }
        Thread.ofPlatform().daemon().name("balsa-lookup").start(() -> {
            try {
                InetAddress found = InetAddress.getByName(name);
                inProgress.remove(name);
                mine.complete(found);
            } catch (UnknownHostException | RuntimeException e) {
                inProgress.remove(name);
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
                    promise.tryFailure(new UnknownHostException("cannot resolve host " + name));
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
