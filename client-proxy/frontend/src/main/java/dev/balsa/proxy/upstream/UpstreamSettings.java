package dev.balsa.proxy.upstream;

import dev.balsa.proxy.tls.TlsLinks;
import dev.balsa.proxy.transport.LinkSecret;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of links to nodes. Immutable.
 *
 * @param secret the cluster secret, from which a link's proof is derived; empty if the cluster has none
 * @param tls null for plaintext
 * @param inFlightMaxBytes the maximum size of the unanswered requests per link; more are refused as busy
 * @param connectTimeoutMillis the first timeout for connecting and the handshake, without the opening of a session
 * @param pingMillis the interval of PINGs to a node with outstanding replies
 * @param pingTimeoutMillis the PING timeout, after which the node's links are closed if another node leads; after five
 *     times as long they are closed in any case
 * @param idleMillis the idle time after which a link is closed
 * @param backoffMaxMillis the maximum delay between connection attempts
 * @param generation restricts the links to the nodes of one recovery generation; null to accept all nodes
 */
public record UpstreamSettings(
        Supplier<String> secret,
        @Nullable TlsLinks tls,
        int inFlightMaxBytes,
        int connectTimeoutMillis,
        int pingMillis,
        int pingTimeoutMillis,
        int idleMillis,
        int backoffMaxMillis,
        @Nullable Generation generation) {
    /** Defaults for a cluster at a single site. */
    public static final UpstreamSettings DEFAULT =
            new UpstreamSettings(() -> "", null, 64 << 20, 1_000, 250, 1_000, 60_000, 500, null);

    /** Omits the secret, because records may be logged. */
    @Override
    public String toString() {
        return "UpstreamSettings[secret=" + (secret.get().isEmpty() ? "none" : "***") + ", tls=" + (tls != null) + "]";
    }

    /** The proof that a link sends as its password. */
    String proof() {
        return new String(LinkSecret.proof(secret.get()), StandardCharsets.US_ASCII);
    }

    public UpstreamSettings withSecret(String ofCluster) {
        return withSecret(() -> ofCluster);
    }

    /** @param ofCluster called for each new link */
    public UpstreamSettings withSecret(Supplier<String> ofCluster) {
        return new UpstreamSettings(
                ofCluster,
                tls,
                inFlightMaxBytes,
                connectTimeoutMillis,
                pingMillis,
                pingTimeoutMillis,
                idleMillis,
                backoffMaxMillis,
                generation);
    }

    public UpstreamSettings withTls(@Nullable TlsLinks ofLinks) {
        return new UpstreamSettings(
                secret,
                ofLinks,
                inFlightMaxBytes,
                connectTimeoutMillis,
                pingMillis,
                pingTimeoutMillis,
                idleMillis,
                backoffMaxMillis,
                generation);
    }

    public UpstreamSettings withGeneration(Generation ofProcess) {
        return new UpstreamSettings(
                secret,
                tls,
                inFlightMaxBytes,
                connectTimeoutMillis,
                pingMillis,
                pingTimeoutMillis,
                idleMillis,
                backoffMaxMillis,
                ofProcess);
    }
}
