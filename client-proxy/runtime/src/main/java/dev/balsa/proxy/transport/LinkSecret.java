package dev.balsa.proxy.transport;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authentication of a frontend to a node as part of the cluster: it logs in under a name that no user can have, with a
 * proof derived from the cluster secret. Pure functions.
 */
public final class LinkSecret {
    /** User names cannot contain spaces. */
    public static final String USER = "balsa front";

    private static final String ALGORITHM = "HmacSHA256";

    private LinkSecret() {}

    /** Returns the proof that is sent as the password: an HMAC of 64 hex digits, which does not reveal the secret. */
    public static byte[] proof(String secret) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            // An HMAC key must not be empty, so one byte is prepended.
            mac.init(new SecretKeySpec(("s" + secret).getBytes(StandardCharsets.UTF_8), ALGORITHM));
            byte[] proof = mac.doFinal(USER.getBytes(StandardCharsets.US_ASCII));
            return HexFormat.of().formatHex(proof).getBytes(StandardCharsets.US_ASCII);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide " + ALGORITHM, e);
        }
    }
}
