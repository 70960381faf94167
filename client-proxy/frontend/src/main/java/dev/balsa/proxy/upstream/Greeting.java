package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.transport.LinkSecret;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The handshake of a link on a new connection: its requests, and the check of their replies. Single use. */
final class Greeting {
    private static final Logger log = LoggerFactory.getLogger(Greeting.class);
    /** The position of BALSA GENERATION in the handshake of every link, from 1. It follows the login. */
    static final int GENERATION_AT = 2;

    private final RespWriter text = new RespWriter(128);
    private final LinkKey key;
    private final @Nullable Generation generation;
    private final OutboundSession numbers;
    private final NodeErrors errors;
    private int requests;
    private int replies;
    private long clientId;

    Greeting(LinkKey key, UpstreamSettings settings, OutboundSession numbers, NodeErrors errors) {
        this.key = key;
        this.generation = settings.generation();
        this.numbers = numbers;
        this.errors = errors;
        if (key.protocol() == 3) {
            add("HELLO", "3", "AUTH", LinkSecret.USER, settings.proof());
        } else {
            add("AUTH", LinkSecret.USER, settings.proof());
        }
        if (generation != null) {
            add(InternalCommand.GENERATION.words());
        }
        if (key.database() != 0) {
            add("SELECT", Integer.toString(key.database()));
        }
        add("CLIENT", "SETINFO", "LIB-NAME", InternalCommand.PROXY_LIBRARY);
        add(key.lane() == Lane.BLOCKING ? new String[] {"CLIENT", "ID"} : new String[] {"PING"});
        if (numbers.areWanted()) {
            add(numbers.question());
        }
    }

    private void add(String... words) {
        add(RequestBytes.words(List.of(words)));
    }

    private void add(List<byte[]> words) {
        text.array(words.size());
        words.forEach(text::bulk);
        requests++;
    }

    RespWriter text() {
        return text;
    }

    boolean isComplete() {
        return replies == requests;
    }

    /**
     * Returns whether only the reply that opens the session is missing. It waits for the log as long as any write does,
     * so a timeout would lock this process out of a busy group.
     */
    boolean awaitsSession() {
        return numbers.areWanted() && replies == requests - 1;
    }

    /** Returns the node's client ID for the link, if it carries blocking requests. */
    long clientId() {
        return clientId;
    }

    /** Takes the next reply. Returns the reason why the connection must be closed, or null. */
    @Nullable
    String check(byte[] array, int from, int length) {
        boolean opensSession = awaitsSession();
        if (++replies == GENERATION_AT && generation != null) {
            return generation.check(key.address(), RespReply.parse(array, from, from + length));
        }
        String error = NodeErrors.line(array, from, length);
        // A group that does not support sessions yet still serves the link.
        if (!error.isEmpty()
                && (!opensSession
                        || NodeErrors.isUnknownOutcome(error)
                        || errors.refusal(key.group(), error) != null)) {
            log.atLevel(opensSession ? Level.DEBUG : Level.WARN)
                    .log("{} rejected the handshake: {}", key.address(), error);
            return error;
        }
        if (opensSession) {
            numbers.begin(error.isEmpty());
        }
        if (array[from] == ':') {
            clientId = ReplyBytes.number(array, from);
        }
        return null;
    }
}
