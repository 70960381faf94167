package dev.balsa.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/** The examples of AWS' documentation, "Signature Calculations for the Authorization Header". */
class S3SignatureTest {
    private static final S3Signature EXAMPLE = new S3Signature(
            "AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "", "us-east-1");

    @Test
    void signs_as_the_documentation_does() {
        assertThat(signed(S3Store.query("lifecycle", "")))
                .endsWith("fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
        assertThat(signed(S3Store.query("max-keys", "2", "prefix", "J")))
                .endsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
    }

    /** What botocore 1.43, AWS' own client for Python, makes of the same requests. */
    @Test
    void signs_blanks_umlauts_and_signs_as_botocore_does() {
        assertThat(signed("/" + S3Signature.encoded("a b/ä+c~(1)=&*.rdb", true), S3Store.query()))
                .endsWith("bb749d34133bbe29dd6074fee229498164eb05305838ecee9cf8d10935a74823");
        assertThat(signed(S3Store.query("prefix", "a b/ä+c~*")))
                .endsWith("fd4e174f13e68540d30313908e34685fe82be899990a9e2f1e8f4cc00477e241");
    }

    private static String signed(SortedMap<String, String> query) {
        return signed("/", query);
    }

    private static String signed(String path, SortedMap<String, String> query) {
        return EXAMPLE.headers("GET", "examplebucket.s3.amazonaws.com", path, query, S3Store.NOTHING,
                Instant.parse("2013-05-24T00:00:00Z")).getOrDefault("Authorization", "");
    }

    @Test
    void encodes_what_is_not_plain() {
        assertThat(S3Signature.encoded("a b/ä~", true)).isEqualTo("a%20b/%C3%A4~");
        assertThat(S3Signature.encoded("a/b", false)).isEqualTo("a%2Fb");
        assertThat(EXAMPLE.toString()).doesNotContain("wJalr");
    }
}
