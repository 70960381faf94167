package dev.balsa.proxy.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CredentialsTest {
    @Test
    void a_password_alone_is_the_default_users() {
        assertThat(of("auth secret")).isEqualTo(new Credentials("default", false, 1));
        assertThat(of("AUTH ann secret")).isEqualTo(new Credentials("ann", true, 2));
        assertThat(of("HELLO 3 AUTH ann secret")).isEqualTo(new Credentials("ann", true, 4));
    }

    @Test
    void a_name_of_a_connection_is_no_option() {
        assertThat(of("HELLO 3 SETNAME AUTH AUTH ann secret")).isEqualTo(new Credentials("ann", true, 6));
        assertThat(of("HELLO 3 SETNAME AUTH")).isNull();
    }

    @Test
    void a_malformed_login_has_no_credentials() {
        assertThat(of("AUTH default x y")).isNull();
        assertThat(of("HELLO 3 AUTH ann")).isNull();
        assertThat(of("GET AUTH")).isNull();
    }

    private static @Nullable Credentials of(String request) {
        return Credentials.of(Args.of(request.split(" ")));
    }
}
