package dev.balsa.node.client;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.acl.LinkSecret;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * The credentials and TLS settings of a tool. Immutable.
 *
 * @param user empty for the default user
 * @param password empty for none
 * @param tls null for plaintext
 * @param verifiesHost whether the server's certificate must name the host
 */
public record ConnectOptions(
        String user, String password, @Nullable SSLContext tls, boolean verifiesHost) {
    public ConnectOptions(String user, String password, @Nullable SSLContext tls) {
        this(user, password, tls, false);
    }

    /** Returns the socket after the TLS handshake, or as it is without TLS. */
    public Socket secure(Socket plain, String host) throws IOException {
        if (tls == null) {
            return plain;
        }
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(verifiesHost ? "HTTPS" : null);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** Returns the options for connecting to a node's cluster port as a member of its cluster. */
    public static ConnectOptions link(NodeConfig config) throws IOException {
        String proof = new String(LinkSecret.proof(config.clusterSecret()), StandardCharsets.US_ASCII);
        return new ConnectOptions(
                LinkSecret.USER, proof, config.tlsCluster() ? Tls.forTools(TlsConfig.of(config::value), false) : null);
    }

    /** Omits the password, because records end up in logs. */
    @Override
    public String toString() {
        return "Access[user=" + user + ", tls=" + (tls != null) + "]";
    }
}
