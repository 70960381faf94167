package dev.balsa.raft.jraft.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.CorruptedFrameException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The first four frames of a connection. Owned by one connection's loop.
 *
 * <pre>
 *  client                                             server
 *    HELLO      magic, version, process id (16), nonce (16), cluster name  →
 *               ←  CHALLENGE  magic, version, nonce (16)
 *    PROOF      HMAC-SHA256(secret, "client", both nonces, cluster name)  →
 *               ←  WELCOME    HMAC-SHA256(secret, "server", both nonces, cluster name)
 * </pre>
 *
 * The server's nonce is 16 random bytes, or 8 random bytes and 8 derived from them and the server's name; see
 * {@link RpcConfig#name}.
 *
 * <p>The server does not respond to other protocols and closes the connection on a wrong cluster name. Each side proves
 * that it knows the secret without sending it (mutual challenge-response). This keeps out stray clients and nodes of
 * other clusters; only TLS protects against an attacker who can read or modify packets.
 */
final class Handshake {
    static final int MAGIC = 0x424C5352; // "BLSR"
    static final int VERSION = 2;
    static final int ID_BYTES = 16;
    private static final int NONCE_BYTES = 16;
    private static final int PROOF_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String clusterName;
    private final String name;
    private final boolean asksNames;
    private final String alternateSecret;
    /** A server replies with the secret that the client has proved. */
    private byte[] key;

    private byte[] clientNonce = new byte[NONCE_BYTES];
    private byte[] serverNonce = new byte[NONCE_BYTES];
    private byte[] processId = new byte[ID_BYTES];

    Handshake(RpcConfig config) {
        this.clusterName = config.clusterName();
        this.name = config.name();
        this.asksNames = config.asksNames();
        this.alternateSecret = config.alternateSecret();
        this.key = keyOf(config.secret());
    }

    /** The secret may be empty, but an HMAC key must not be. */
    private static byte[] keyOf(String secret) {
        return digest(("balsa raft secret:" + secret).getBytes(StandardCharsets.UTF_8));
    }

    static byte[] newProcessId() {
        return random(ID_BYTES);
    }

    void sendHello(Channel channel, byte[] ownProcessId) {
        clientNonce = random(NONCE_BYTES);
        byte[] name = clusterName.getBytes(StandardCharsets.UTF_8);
        ByteBuffer body = ByteBuffer.allocate(8 + ID_BYTES + NONCE_BYTES + name.length);
        body.putInt(MAGIC).putInt(VERSION).put(ownProcessId).put(clientNonce).put(name);
        send(channel, Frames.HELLO, body.array());
    }

    /** @throws CorruptedFrameException if the client has a different protocol, version or cluster name */
    void onHello(ByteBuf in, int bodyBytes, Runnable onOtherCluster) {
        checkSize(bodyBytes >= 8 + ID_BYTES + NONCE_BYTES);
        checkVersion(in);
        processId = read(in, ID_BYTES);
        clientNonce = read(in, NONCE_BYTES);
        String name = new String(read(in, bodyBytes - 8 - ID_BYTES - NONCE_BYTES), StandardCharsets.UTF_8);
        if (!name.equals(clusterName)) {
            onOtherCluster.run();
            throw new CorruptedFrameException("peer belongs to cluster '" + name + "', expected '" + clusterName + "'");
        }
    }

    void sendChallenge(Channel channel) {
        serverNonce = random(NONCE_BYTES);
        if (!name.isEmpty()) {
            mark(serverNonce, name);
        }
        ByteBuffer body = ByteBuffer.allocate(8 + NONCE_BYTES);
        body.putInt(MAGIC).putInt(VERSION).put(serverNonce);
        send(channel, Frames.CHALLENGE, body.array());
    }

    /** @throws CorruptedFrameException if the server has a different protocol or version */
    void onChallenge(ByteBuf in, int bodyBytes) {
        checkSize(bodyBytes == 8 + NONCE_BYTES);
        checkVersion(in);
        serverNonce = read(in, NONCE_BYTES);
    }

    void sendProof(Channel channel) {
        send(channel, Frames.PROOF, proof("client"));
    }

    void sendWelcome(Channel channel) {
        send(channel, Frames.WELCOME, proof("server"));
    }

    /** @throws CorruptedFrameException if the client does not know the secret */
    void onProof(ByteBuf in, int bodyBytes) {
        checkSize(bodyBytes == PROOF_BYTES);
        byte[] given = read(in, PROOF_BYTES);
        if (!alternateSecret.isEmpty() && !MessageDigest.isEqual(proof("client"), given)) {
            key = keyOf(alternateSecret);
        }
        checkProof("client", given);
    }

    /** @throws CorruptedFrameException if the server does not know the secret */
    void onWelcome(ByteBuf in, int bodyBytes) {
        checkSize(bodyBytes == PROOF_BYTES);
        checkProof("server", read(in, PROOF_BYTES));
    }

    /** Returns whether the server has the name that the client connected to; true if names are not checked. */
    boolean isNamed(String expected) {
        if (!asksNames) {
            return true;
        }
        byte[] marked = serverNonce.clone();
        mark(marked, expected);
        return Arrays.equals(marked, serverNonce);
    }

    private static void mark(byte[] nonce, String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        ByteBuffer both = ByteBuffer.allocate(NONCE_BYTES / 2 + text.length);
        byte[] hash = digest(both.put(nonce, 0, NONCE_BYTES / 2).put(text).array());
        System.arraycopy(hash, 0, nonce, NONCE_BYTES / 2, NONCE_BYTES / 2);
    }

    /** The client's process id, from its HELLO. */
    byte[] processId() {
        return processId;
    }

    private void checkProof(String side, byte[] given) {
        if (!MessageDigest.isEqual(proof(side), given)) {
            throw new CorruptedFrameException("peer does not know the cluster's secret");
        }
    }

    private byte[] proof(String side) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            mac.update(side.getBytes(StandardCharsets.UTF_8));
            mac.update(clientNonce);
            mac.update(serverNonce);
            return mac.doFinal(clusterName.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void checkVersion(ByteBuf in) {
        if (in.readInt() != MAGIC) {
            throw new CorruptedFrameException("peer does not speak Balsa's Raft protocol");
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new CorruptedFrameException(
                    "peer uses protocol version " + version + ", expected version " + VERSION);
        }
    }

    private static void checkSize(boolean fits) {
        if (!fits) {
            throw new CorruptedFrameException("malformed handshake");
        }
    }

    private static void send(Channel channel, byte kind, byte[] bytes) {
        ByteBuf out = channel.alloc().buffer(Frames.OVERHEAD_BYTES + bytes.length);
        Frames.writeHead(out, kind, 0, 0, bytes.length);
        out.writeBytes(bytes);
        var _ = channel.writeAndFlush(out, channel.voidPromise());
    }

    private static byte[] read(ByteBuf in, int count) {
        byte[] bytes = new byte[count];
        in.readBytes(bytes);
        return bytes;
    }

    private static byte[] random(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    private static byte[] digest(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
