package dev.balsa.node.client;

import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.stream.Stream;

/** Explains the failure of a tool's first exchange with a server: its likely cause and the remedy. Stateless. */
final class ConnectionErrors {
    private static final String LOCAL = "127.0.0.1:6379";

    private ConnectionErrors() {}

    static ConnectionFailure of(String address, ConnectOptions access, IOException e) {
        boolean absent = e instanceof RespClient.Unreachable
                && (e.getCause() instanceof UnknownHostException || e.getCause() instanceof ConnectException);
        return new ConnectionFailure(
                absent ? ConnectionFailure.Kind.ABSENT : ConnectionFailure.Kind.OTHER, explain(address, access, e));
    }

    static String explain(String address, ConnectOptions access, IOException e) {
        String reason = IoErrors.reason(e);
        if (e instanceof RespClient.Unreachable) {
            return reason + ". "
                    + switch (e.getCause()) {
                        case UnknownHostException _ -> "Check the spelling of the address";
                        case ConnectException _ ->
                            "No server listens on that port: start it, or correct the address"
                                    + (address.equals(LOCAL) ? ". 'balsa up' starts a local cluster" : "");
                        case null, default -> "The host is down, or a firewall blocks the port";
                    };
        }
        return "cannot use " + address + ": " + reason + ". " + remedy(access, e);
    }

    private static String remedy(ConnectOptions access, IOException e) {
        if (e instanceof RespClient.HttpReply) {
            return "This is the http-port: use the port or cluster-port of a node, or the port of a proxy";
        }
        if (access.tls() == null) {
            return e instanceof SocketTimeoutException
                    ? "The server is stalled, or this is not a client port"
                    : "The port may require TLS (use --tls or rediss://), or it is not a client port";
        }
        if (e.getCause() instanceof CertificateException) {
            return "The server's certificate is not trusted: give its CA with --cacert, and use a host name that the"
                    + " certificate lists";
        }
        return e instanceof RespClient.NoTls
                ? "The port probably does not use TLS: omit --tls, or use the tls-port"
                : "The server may require a client certificate from its CA: use --cert and --key";
    }

    /** Adds the remedy to a refusal to authenticate. */
    static ConnectionFailure explain(String address, UserError refusal) {
        String line = String.valueOf(refusal.getMessage());
        String remedy = line.startsWith("NOAUTH")
                ? "Give the password with -a or in REDISCLI_AUTH"
                : line.startsWith("WRONGPASS")
                        ? "Check --user, and the password in -a or REDISCLI_AUTH"
                        : line.contains("without any password configured") ? "Omit -a, and unset REDISCLI_AUTH" : "";
        boolean denied = Stream.of("NOAUTH", "WRONGPASS", "NOPERM").anyMatch(line::startsWith);
        return new ConnectionFailure(
                denied ? ConnectionFailure.Kind.DENIED : ConnectionFailure.Kind.OTHER,
                remedy.isEmpty() ? line : address + ": " + line + " " + remedy);
    }
}
