package dev.balsa.node.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.error.UserError;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A bucket on a server that verifies each signature with AWS' own code. */
@Integration
class SignedBucketTest {
    private static final int LARGE_BYTES = 11 << 20;

    private static S3Server server;
    private static Map<String, String> environment;

    @BeforeAll
    static void start() throws IOException {
        server = new S3Server();
        environment = server.environment();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static void put(Store store, String name, byte[] bytes) throws IOException {
        store.put(name, into -> into.write(bytes));
    }

    private static byte[] read(Store store, String name) throws IOException {
        try (InputStream in = store.open(name)) {
            return in.readAllBytes();
        }
    }

    @Test
    void each_request_is_signed_and_each_page_is_read() throws IOException {
        Store store = S3Store.of("s3://backups/täglich um 5+/all", environment);
        List<String> names = List.of("log/1-2", "log/2-3", "log/3-4", "log/4-5", "log/5 ü+(6)*");
        for (String name : names) {
            put(store, name, name.getBytes(StandardCharsets.UTF_8));
            assertThat(read(store, name)).asString(StandardCharsets.UTF_8).isEqualTo(name);
        }
        // The server returns two objects per page.
        assertThat(store.list("log/")).extracting(Store.Item::name).containsExactlyInAnyOrderElementsOf(names);
        store.delete("log/2-3");
        assertThat(store.list("log/")).hasSize(names.size() - 1);
    }

    @Test
    void a_large_object_comes_back_and_one_that_broke_leaves_nothing() throws IOException {
        Store store = S3Store.of("s3://backups/large", environment);
        byte[] large = new byte[LARGE_BYTES];
        for (int i = 0; i < large.length; i++) {
            large[i] = (byte) (i * 31 >> 3);
        }
        put(store, "whole", large);
        assertThat(read(store, "whole")).isEqualTo(large);
        assertThatThrownBy(() -> store.put("torn", into -> {
                    into.write(large);
                    throw new IOException("the node is gone");
                }))
                .hasMessage("the node is gone");
        store.tidy();
        assertThat(store.list("")).containsExactly(new Store.Item("whole", LARGE_BYTES));
    }

    @Test
    void wrong_keys_are_one_sentence() {
        Map<String, String> wrong = Map.of(
                "AWS_ENDPOINT_URL",
                environment.getOrDefault("AWS_ENDPOINT_URL", ""),
                "AWS_ACCESS_KEY_ID",
                environment.getOrDefault("AWS_ACCESS_KEY_ID", ""),
                "AWS_SECRET_ACCESS_KEY",
                "dummy");
        assertThatThrownBy(() -> S3Store.of("s3://backups/x", wrong).list(""))
                .isInstanceOf(UserError.class)
                .hasMessageContaining("AWS_SECRET_ACCESS_KEY")
                .hasMessageNotContaining("dummy");
        assertThatThrownBy(() -> S3Store.of("s3://nowhere/x", environment).list(""))
                .isInstanceOf(UserError.class)
                .hasMessageContaining("no bucket 'nowhere'");
    }
}
