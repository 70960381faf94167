package dev.balsa.proxy.frontend;

import io.netty.channel.Channel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The identity of a connection's peer. Immutable.
 *
 * @param id unique within the process
 * @param address {@code ip:port}, IPv6 in brackets
 */
public record ClientIdentity(long id, Channel channel, String address, String localAddress, long openedNanos) {
    public static ClientIdentity of(long id, Channel channel) {
        return new ClientIdentity(
                id, channel, text(channel.remoteAddress()), text(channel.localAddress()), System.nanoTime());
    }

    /** The socket's file descriptor, or -1 if the transport does not expose it. */
    public int fileDescriptor() {
        return channel instanceof UnixChannel unix ? unix.fd().intValue() : -1;
    }

    /** True if the client is on this machine. */
    public boolean isLocal() {
        return isLocal(channel);
    }

    public static boolean isLocal(Channel channel) {
        SocketAddress from = channel.remoteAddress();
        return from instanceof InetSocketAddress inet ? inet.getAddress().isLoopbackAddress() : from != null;
    }

    /** True if the client connected through a Unix domain socket. */
    public boolean isOfSocketFile() {
        SocketAddress at = channel.localAddress();
        return at instanceof DomainSocketAddress || at instanceof UnixDomainSocketAddress;
    }

    public boolean hasTls() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** Returns whether the peer may authenticate as a process of the cluster. Over TLS this requires a certificate. */
    public boolean mayBeLink() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return true;
        }
        try {
            return tls.engine().getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    private static String text(SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet)) {
            return "?:0";
        }
        InetAddress host = inet.getAddress();
        String ip = host == null ? inet.getHostString() : host.getHostAddress();
        return (ip.indexOf(':') >= 0 ? "[" + ip + "]" : ip) + ":" + inet.getPort();
    }

    @Override
    public String toString() {
        return id + " at " + address;
    }
}
