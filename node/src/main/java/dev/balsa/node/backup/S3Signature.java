package dev.balsa.node.backup;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs requests as S3 wants it, by AWS' signature version 4. Immutable.
 *
 * @param token of keys that end some time; empty: none
 */
record S3Signature(String keyId, String secret, String token, String region) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final int DATE_LENGTH = 8;
    private static final String METHOD = "AWS4-HMAC-SHA256";

    /**
     * The headers that a request needs beside those that it has.
     *
     * @param path encoded already
     * @param query names and values as they are
     */
    Map<String, String> headers(
            String verb, String host, String path, SortedMap<String, String> query, byte[] body, Instant now) {
        String time = TIME.format(now);
        String sum = hex(BackupRun.sha256().digest(body));
        SortedMap<String, String> signed = new TreeMap<>();
        signed.put("host", host);
        signed.put("x-amz-content-sha256", sum);
        signed.put("x-amz-date", time);
        if (!token.isEmpty()) {
            signed.put("x-amz-security-token", token);
        }
        String names = String.join(";", signed.keySet());
        String request = verb + "\n" + path + "\n" + query(query) + "\n"
                + signed.entrySet().stream().map(header -> header.getKey() + ":" + header.getValue() + "\n")
                        .collect(Collectors.joining())
                + "\n" + names + "\n" + sum;
        String scope = time.substring(0, DATE_LENGTH) + "/" + region + "/s3/aws4_request";
        String text = METHOD + "\n" + time + "\n" + scope + "\n" + hex(BackupRun.sha256().digest(bytes(request)));
        byte[] key = bytes("AWS4" + secret);
        for (String word : scope.split("/", -1)) {
            key = hmac(key, word);
        }
        signed.remove("host");
        signed.put("Authorization", METHOD + " Credential=" + keyId + "/" + scope + ", SignedHeaders=" + names
                + ", Signature=" + hex(hmac(key, text)));
        return signed;
    }

    /** As it stands in an address, too. */
    static String query(SortedMap<String, String> query) {
        return query.entrySet().stream().map(one -> encoded(one.getKey(), false) + "=" + encoded(one.getValue(), false))
                .collect(Collectors.joining("&"));
    }

    static String encoded(String text, boolean path) {
        StringBuilder out = new StringBuilder();
        for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (one & 0xff);
            boolean plain = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
                    || "-._~".indexOf(c) >= 0 || path && c == '/';
            out.append(plain ? String.valueOf(c) : String.format(Locale.ROOT, "%%%02X", (int) c));
        }
        return out.toString();
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(bytes(text));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Without the secret: records end up in logs. */
    @Override
    public String toString() {
        return "S3Signature[" + keyId + ", " + region + "]";
    }
}
