package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.frontend.Credentials;
import dev.balsa.proxy.transport.LinkSecret;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.nio.charset.StandardCharsets;

/**
 * Protected mode: while the default user has no password, only local clients may connect. The port for cluster-aware
 * clients also accepts remote nodes and proxies, which must authenticate with their first command. Stateless.
 */
final class ProtectedMode {
    /** Redis' error text. */
    static final String DENIED =
            "DENIED Redis is running in protected mode because protected mode is enabled and no password is set for"
                    + " the default user. In this mode connections are only accepted from the loopback interface. If"
                    + " you want to connect from external computers to Redis you may adopt one of the following"
                    + " solutions: 1) Just disable protected mode sending the command 'CONFIG SET protected-mode no'"
                    + " from the loopback interface by connecting to Redis from the same host the server is running,"
                    + " however MAKE SURE Redis is not publicly accessible from internet if you do so. Use CONFIG"
                    + " REWRITE to make this change permanent. 2) Alternatively you can just disable the protected"
                    + " mode by editing the Redis configuration file, and setting the protected mode option to 'no',"
                    + " and then restarting the server. 3) If you started the server manually just for testing,"
                    + " restart it with the '--protected-mode no' option. 4) Set up an authentication password for"
                    + " the default user. NOTE: You only need to do one of the above things in order for the server"
                    + " to start accepting connections from the outside.";

    private ProtectedMode() {}

    static void refuse(Channel client) {
        byte[] line = ("-" + DENIED + "\r\n").getBytes(StandardCharsets.US_ASCII);
        var _ = client.writeAndFlush(client.alloc().buffer(line.length).writeBytes(line))
                .addListener(ChannelFutureListener.CLOSE);
    }

    /** Returns whether a request is the handshake of another process of the cluster. */
    static boolean isGreetingOfLink(Args args) {
        Credentials given = Credentials.of(args);
        return given != null && given.user().equals(LinkSecret.USER) && args.count() == given.passwordAt() + 1;
    }
}
