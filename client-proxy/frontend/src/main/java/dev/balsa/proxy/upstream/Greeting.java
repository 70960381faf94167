package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.transport.LinkSecret;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import java.util.List;

/** The handshake that a link sends on a new connection. Single use. */
final class Greeting {
    /** The position of BALSA GENERATION in the handshake of every link, from 1. It follows the login. */
    static final int GENERATION_AT = 2;

    private final RespWriter text = new RespWriter(128);
    private int replies;

    Greeting(LinkKey key, UpstreamSettings settings, OutboundSession numbers) {
        if (key.protocol() == 3) {
            add("HELLO", "3", "AUTH", LinkSecret.USER, settings.proof());
        } else {
            add("AUTH", LinkSecret.USER, settings.proof());
        }
        if (settings.generation() != null) {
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
        replies++;
    }

    RespWriter text() {
        return text;
    }

    /** The number of handshake replies, which precede the replies to requests. */
    int replies() {
        return replies;
    }
}
