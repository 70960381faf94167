package dev.balsa.raft.jraft.rpc;

/**
 * The timeouts of the transport. Immutable.
 *
 * @param connectTimeoutMillis for TLS and the handshake together, on either side. It is long, because the peer has
 *     accepted the connection, and a starved process takes seconds for its first handshake
 * @param reconnectMinMillis the delay after a first failed attempt; it doubles with each failure
 * @param reconnectMaxMillis the maximum of that delay
 * @param silenceMaxMillis a connection that receives nothing for this long, despite pings, is closed. This detects a
 *     network that drops all packets, for which TCP alone would take minutes
 */
public record RpcTimes(int connectTimeoutMillis, int reconnectMinMillis, int reconnectMaxMillis, int silenceMaxMillis) {
    public static final RpcTimes DEFAULT = new RpcTimes(10_000, 25, 500, 3000);

    /** @throws IllegalArgumentException if a time is not positive or the minimum delay exceeds the maximum */
    public RpcTimes {
        if (connectTimeoutMillis < 1 || reconnectMinMillis < 1 || silenceMaxMillis < 4) {
            throw new IllegalArgumentException("times must be positive, silenceMaxMillis at least 4");
        }
        if (reconnectMinMillis > reconnectMaxMillis) {
            throw new IllegalArgumentException("reconnectMinMillis > reconnectMaxMillis");
        }
    }
}
