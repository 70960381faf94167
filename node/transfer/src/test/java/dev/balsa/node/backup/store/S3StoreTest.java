package dev.balsa.node.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.tls.CertificateAuthority;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behavior of backups under bucket failures. */
class S3StoreTest {
    private static final int PART_BYTES = 4;

    private FakeS3 s3;
    private S3Store store;

    @BeforeEach
    void start() throws IOException {
        s3 = new FakeS3();
        store = s3.store(PART_BYTES, S3Clients.IDLE_TIMEOUT);
    }

    @AfterEach
    void stop() {
        s3.close();
    }

    @Test
    void lists_page_by_page_and_only_what_is_below_its_name() throws IOException {
        s3.objects.put("elsewhere", new byte[0]);
        for (int i = 0; i < 5; i++) {
            put("x/" + i, "y");
        }
        assertThat(store.list("x/")).extracting(Store.Item::name).containsExactly("x/0", "x/1", "x/2", "x/3", "x/4");
        store.delete("x/2");
        store.delete("x/2");
        assertThat(store.list("")).containsExactly(new Store.Item("x/", 0));
        assertThat(store.list("x/")).hasSize(4).allMatch(item -> item.bytes() == 1);
    }

    @Test
    void asks_again_when_it_is_put_off() throws IOException {
        s3.faults.addAll(List.of("503 SlowDown", "cut", "500 InternalError", "403 RequestTimeTooSkewed"));
        put("a", "abc");
        assertThat(read("a")).isEqualTo("abc");
    }

    @Test
    void a_large_object_goes_in_parts_and_is_whole_or_not_there() throws IOException {
        put("large", "0123456789");
        assertThat(read("large")).isEqualTo("0123456789");
        assertThatThrownBy(() -> store.put("torn", into -> {
                    into.write("0123456789".getBytes(StandardCharsets.US_ASCII));
                    throw new IOException("the node is gone");
                }))
                .hasMessage("the node is gone");
        assertThat(s3.uploads).isEmpty();
        assertThatThrownBy(() -> read("torn")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void the_end_of_an_upload_may_fail_late_or_be_done_without_an_answer() throws IOException {
        s3.faults.addAll(List.of("", "", "", "late"));
        put("late", "01234567");
        s3.faults.addAll(List.of("", "", "", "lost"));
        put("lost", "01234567");
        assertThat(read("late")).isEqualTo(read("lost")).isEqualTo("01234567");
    }

    @Test
    void a_download_that_breaks_goes_on_where_it_was() throws IOException {
        put("a", "0123456789");
        s3.faults.add("half");
        assertThat(read("a")).isEqualTo("0123456789");
        assertThat(s3.asked).endsWith("GET at/a", "GET at/a");
    }

    @Test
    void a_download_that_stalls_is_resumed() throws IOException {
        put("a", "0123456789");
        store = s3.store(PART_BYTES, Duration.ofMillis(500));
        s3.faults.add("stall");
        assertThat(read("a")).isEqualTo("0123456789");
    }

    @Test
    void status_200_without_a_result_does_not_complete_an_upload() throws IOException {
        s3.faults.addAll(List.of("", "", "", "blank"));
        put("a", "01234567");
        assertThat(read("a")).isEqualTo("01234567");
    }

    @Test
    void a_private_authority_is_trusted_through_aws_ca_bundle(@TempDir Path directory) throws IOException {
        CertificateAuthority authority = new CertificateAuthority("test", Duration.ofDays(1));
        authority.issue(directory, "s3", List.of("127.0.0.1"));
        Path bundle = Files.writeString(directory.resolve("ca.crt"), authority.certificate());
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(((JdkSslContext) SslContextBuilder.forServer(
                                directory.resolve("s3.crt").toFile(),
                                directory.resolve("s3.key").toFile())
                        .sslProvider(SslProvider.JDK)
                        .build())
                .context()));
        try (FakeS3 secure = new FakeS3(server)) {
            store = S3Store.of(
                    "s3://bucket/at",
                    Map.of(
                            "AWS_ACCESS_KEY_ID",
                            "id",
                            "AWS_SECRET_ACCESS_KEY",
                            "dummy",
                            "AWS_REGION",
                            "us-east-1",
                            "AWS_ENDPOINT_URL",
                            "https://127.0.0.1:" + server.getAddress().getPort(),
                            "AWS_CA_BUNDLE",
                            bundle.toString()));
            put("a", "abc");
            assertThat(secure.objects).containsOnlyKeys("at/a");
        }
    }

    @Test
    void a_permanent_failure_is_one_sentence() {
        s3.faults.addAll(List.of("404 NoSuchBucket", "403 SignatureDoesNotMatch", "301 PermanentRedirect"));
        assertThatThrownBy(() -> store.list(""))
                .isInstanceOf(UserError.class)
                .hasMessageContaining("no bucket 'bucket'");
        assertThatThrownBy(() -> put("a", "b"))
                .hasMessageContaining("AWS_ACCESS_KEY_ID")
                .hasMessageNotContaining("dummy");
        assertThatThrownBy(() -> read("a")).hasMessageContaining("AWS_REGION");
        assertThatThrownBy(() -> S3Store.of("s3://b", Map.of("AWS_ACCESS_KEY_ID", "id")))
                .hasMessageContaining("AWS_SECRET_ACCESS_KEY");
    }

    private void put(String name, String text) throws IOException {
        store.put(name, into -> into.write(text.getBytes(StandardCharsets.US_ASCII)));
    }

    private String read(String name) throws IOException {
        try (InputStream in = store.open(name)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
