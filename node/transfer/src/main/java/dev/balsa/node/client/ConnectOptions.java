package dev.balsa.node.client;

import java.io.IOException;
import java.net.Socket;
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

    /** Omits the password, because records end up in logs. */
    @Override
    public String toString() {
        return "Access[user=" + user + ", tls=" + (tls != null) + "]";
    }
}
