package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.ChangePeersRequest;
import com.alipay.sofa.jraft.rpc.CliRequests.ChangePeersResponse;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequestProcessor;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gossips member addresses. This process announces its names and address to all configured addresses, and learns the
 * same about those processes and the members that they know. Members therefore find each other after one or all have
 * moved, as long as each configuration lists one live address.
 *
 * <p>The message is JRaft's ChangePeersRequest, which is otherwise unused: the leader field holds
 * {@code address/since/id}, and the peers are the names. The response has the lines of the receiver's
 * {@link AddressBook}. A process that does not understand the message predates address changes, so its name is its
 * address.
 *
 * <p>Driven by the host's clock; requests are handled on any thread.
 */
final class AddressExchange extends RpcRequestProcessor<ChangePeersRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(AddressExchange.class);
    private static final int ASK_MILLIS_MAX = 500;
    private static final int LOOK_TICKS = 10;
    private static final int MISSED_TICKS = 20;
    private static final int MET_TICKS = 100;

    private final Supplier<RpcPort> port;
    private final Executor workers;
    private final AddressBook book;
    private final Consumer<List<String>> listener;
    private final long since = System.currentTimeMillis();
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean asking = new AtomicBoolean();
    /** The tick at which to query each address next. Owned by the thread that has set {@link #asking}. */
    private final Map<String, Long> next = new HashMap<>();

    private volatile String self = "";
    private volatile String id = "";

    /** @param listener called after each exchange, with the names of the members whose address has changed */
    AddressExchange(Supplier<RpcPort> port, Executor workers, AddressBook book, Consumer<List<String>> listener) {
        // On the transport's control lane, which may block.
        super(null, ChangePeersResponse.getDefaultInstance());
        this.port = port;
        this.workers = workers;
        this.book = book;
        this.listener = listener;
    }

    /**
     * Registers a local replica with its name and current address.
     *
     * @param memberId its id in the node configurations, empty if it has none
     */
    void joins(String name, String address, String memberId) {
        self = address;
        id = memberId;
        names.add(name);
        var _ = book.announced(name, address, since, memberId);
    }

    /** @param addresses the possible addresses of other members; called on a thread that may block */
    void tick(long now, Supplier<Set<String>> addresses) {
        if (now % LOOK_TICKS != 1 || !asking.compareAndSet(false, true)) {
            return;
        }
        workers.execute(() -> {
            try {
                for (String address : addresses.get()) {
                    if (!address.equals(self) && next.getOrDefault(address, 0L) <= now) {
                        next.put(address, now + (ask(address) ? MET_TICKS : MISSED_TICKS));
                    }
                }
            } finally {
                asking.set(false);
            }
        });
    }

    /** Exchanges addresses with a process, and returns whether it responded. */
    boolean ask(String address) {
        ChangePeersRequest question = ChangePeersRequest.newBuilder()
                .setGroupId("")
                .setLeaderId(self + "/" + since + "/" + id)
                .addAllNewPeers(names)
                .build();
        try {
            if (port.get().ask(book.at(address), question, ASK_MILLIS_MAX) instanceof ChangePeersResponse answer) {
                publish(book.learn(answer.getNewPeersList(), names));
            }
            return true;
        } catch (RemotingException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void publish(List<String> news) {
        news.forEach(name -> LOG.info("raft: member {} moved to address {}", name, book.addressOf(name)));
        listener.accept(news);
    }

    @Override
    public Message processRequest(ChangePeersRequest request, RpcRequestClosure done) {
        String[] from = request.getLeaderId().split("/", -1);
        if (from.length == 3) {
            long started = Long.parseLong(from[1]);
            publish(request.getNewPeersList().stream()
                    .filter(name -> !names.contains(name) && book.announced(name, from[0], started, from[2]))
                    .toList());
        }
        return ChangePeersResponse.newBuilder().addAllNewPeers(book.lines()).build();
    }

    @Override
    public String interest() {
        return ChangePeersRequest.class.getName();
    }
}
