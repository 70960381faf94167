package dev.balsa.node.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceAddressTest {
    @ParameterizedTest
    @CsvSource({
        "redis://app_redis_1:6380, app_redis_1, 6380, ''",
        "redis://db.example/0, db.example, 6379, ''",
        "rediss://a%40b@[::1]:1/15, [::1], 1, a@b"
    })
    void addresses_are_read_as_people_write_them(String url, String host, int port, String user) {
        assertThat(SourceAddress.parse(url)).isEqualTo(new SourceAddress(host, port, user, url.startsWith("rediss")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"host:6379", "redis://", "redis://host:70000", "redis://host/name", "redis://%@host"})
    void anything_else_is_refused(String url) {
        assertThatThrownBy(() -> SourceAddress.parse(url)).hasMessageContaining("redis://host:port");
    }
}
