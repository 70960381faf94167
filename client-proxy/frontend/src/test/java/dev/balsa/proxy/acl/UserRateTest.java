package dev.balsa.proxy.acl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UserRateTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void a_sender_without_pause_gets_the_rate_after_one_burst() {
        UserLimits limits = new UserLimits();
        limits.set("shop 0 1000");
        UserLimits.Quota quota = limits.all().getFirst();
        long idle = System.nanoTime() + 3_600 * SECOND;

        long now = idle;
        for (int i = 0; i < 11_000; i++) {
            now = Math.max(now, quota.reserve(now));
        }

        assertThat(now - idle).isEqualTo(10 * SECOND);
        assertThat(quota.delayedCommands()).isEqualTo(10_000);
    }
}
