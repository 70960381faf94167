package dev.balsa.proxy.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.FakeCluster;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleGuardTest {
    private final FakeCluster cluster = new FakeCluster(1, null);

    @AfterEach
    void close() {
        cluster.close();
    }

    private static ConsoleGuard guard(boolean tls, boolean plain) {
        return new ConsoleGuard(new HttpConfig(1, List.of("*"), tls, plain, Set.of("console.example")));
    }

    private static HttpHeaders headers(String host, String origin) {
        return new DefaultHttpHeaders().add("host", host).add("origin", origin);
    }

    private String reported(ConsoleGuard guard, HttpHeaders headers, boolean local) {
        Answer refusal = guard.commands(headers, local, cluster.frontend);
        return refusal == null ? "welcome" : new String(refusal.body(), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:6579, http://127.0.0.1:6579, welcome",
        "localhost:6579, http://localhost:6579, welcome",
        "[::1]:6579, http://[::1]:6579, welcome",
        "Console.Example, https://console.example, without a password",
        "evil.example:6579, http://evil.example:6579, host name is not allowed",
        "localhost.evil.example, http://localhost.evil.example, host name is not allowed",
        "127.0.0.1.evil.example, http://127.0.0.1.evil.example, host name is not allowed",
        "'', http://, host name is not allowed",
        "127.0.0.1:6579, http://127.0.0.1:8000, only the console's own page",
        "127.0.0.1:6579, http://evil.example, only the console's own page",
        "127.0.0.1:6579, null, only the console's own page",
        "127.0.0.1:6579, '', only the console's own page",
    })
    void only_our_page_under_our_name_may_connect(String host, String origin, String expected) {
        assertThat(reported(guard(false, false), headers(host, origin), true)).contains(expected);
    }

    @Test
    void without_a_password_only_this_machine_is_answered() {
        HttpHeaders headers = headers("10.0.0.1:6579", "https://10.0.0.1:6579");
        assertThat(reported(guard(true, true), headers, false)).contains("without a password");
        assertThat(reported(guard(true, true), headers.copy().add("x-forwarded-for", "10.0.0.9"), true))
                .contains("without a password");
        cluster.settings.requirepass("secret");
        assertThat(reported(guard(true, false), headers, false)).isEqualTo("welcome");
    }

    @Test
    void from_other_machines_no_password_is_taken_in_the_clear() {
        cluster.settings.requirepass("secret");
        HttpHeaders headers = headers("10.0.0.1:6579", "http://10.0.0.1:6579");
        assertThat(reported(guard(false, false), headers, false)).contains("in plaintext");
        assertThat(reported(guard(false, true), headers, false)).isEqualTo("welcome");
        assertThat(reported(guard(false, false), headers, true)).contains("in plaintext");
        assertThat(reported(guard(false, false), headers("localhost", "http://localhost"), true))
                .isEqualTo("welcome");
        assertThat(reported(guard(false, false), headers("Console.Example", "https://console.example"), true))
                .isEqualTo("welcome");
    }

    @Test
    void a_request_with_two_hosts_is_none() {
        HttpHeaders headers = headers("localhost", "http://localhost").add("host", "evil.example");
        assertThat(reported(guard(false, false), headers, true)).contains("one Host");
    }

    @Test
    void a_reverse_proxy_on_this_machine_does_not_make_a_browser_local() {
        ConsoleGuard guard = guard(false, false);
        assertThat(reported(guard, headers("10.0.0.1", "http://10.0.0.1"), true))
                .contains("without a password");
        assertThat(reported(guard, headers("127.0.0.1:6579", "http://10.0.0.1"), true))
                .contains("own page");
        HttpHeaders local = headers("127.0.0.1:6579", "http://127.0.0.1:6579");
        for (String header : List.of("X-Real-IP", "X-Forwarded-Host", "Forwarded")) {
            assertThat(reported(guard, local.copy().add(header, "10.0.0.9"), true))
                    .contains("without a password");
        }
        assertThat(reported(guard(false, true), local, true)).contains("declares a reverse proxy");
    }
}
