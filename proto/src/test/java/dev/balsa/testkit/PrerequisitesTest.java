package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

class PrerequisitesTest {
    @Test
    void a_missing_prerequisite_fails_in_ci_and_skips_elsewhere() {
        assertThatThrownBy(() -> Prerequisites.require(false, "lua5.1", true))
                .isInstanceOf(AssertionFailedError.class)
                .hasMessageContaining("needs lua5.1");
        assertThatThrownBy(() -> Prerequisites.require(false, "lua5.1", false))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("needs lua5.1");
    }

    @Integration
    @ParameterizedTest
    @EnumSource
    void each_reference_server_has_its_pinned_version(Reference reference, @TempDir Path directory) throws IOException {
        try (RedisServer server = RedisServer.start(reference, directory);
                RawClient client = RawClient.connect(server.port())) {
            assertThat(client.call("INFO server")).contains(reference.infoPrefix());
        }
    }
}
