package dev.balsa.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private static final List<History.Column> COLUMNS = List.of(
            new History.Column("requests", History.Kind.RATE),
            new History.Column("clients", History.Kind.GAUGE),
            new History.Column("errors", History.Kind.COUNT),
            new History.Column("p99", History.Kind.PEAK));

    private final History history = new History(COLUMNS);

    private void take(long seconds, long requests, long clients) {
        history.take(seconds * 1_000, new long[] {requests, clients, requests, clients});
    }

    private String reported(long seconds) {
        RespWriter out = new RespWriter(1024);
        history.write(out, seconds);
        return RespReply.parse(out.copy()).toString().replace("(integer) ", "").replaceAll("[\"\\[\\],]", "");
    }

    @Test
    void counters_become_rates_and_missed_samples_stay_empty() {
        take(1_000, 50, 1);
        take(1_005, 150, 2);
        take(1_010, 40, 3);
        take(1_020, 140, 4);
        assertThat(reported(3_600)).contains("step 5", "last 1020", "requests 20 0 -1 10", "clients 2 3 -1 4");
        assertThat(reported(5)).contains("requests 10", "clients 4");
    }

    @Test
    void more_than_an_hour_is_reported_by_means_and_an_hour_is_all_that_is_kept_exactly() {
        for (int i = 0; i <= 1_000; i++) {
            take(120_000 + 5L * i, 10L * i, i % 2 == 0 ? 0 : 10);
        }
        assertThat(reported(86_400)).contains("step 120", "requests 2 2 2");
        RespWriter out = new RespWriter(1024);
        history.write(out, 3_600);
        String points = new String(out.array(), 0, out.length(), StandardCharsets.US_ASCII);
        assertThat(Arrays.stream(points.split("\r\n")).filter("*720"::equals)).hasSameSizeAs(COLUMNS);
    }

    @Test
    void a_single_error_and_a_single_spike_remain_visible_for_a_day() {
        for (int i = 0; i < 24; i++) {
            take(120_000 + 5L * i, i < 22 ? 0 : 1, i == 3 ? 900 : 0);
        }
        assertThat(reported(15)).contains("requests 0 0 0", "errors 0 1 0");
        assertThat(reported(86_400)).contains("errors 1 ", "p99 900");
    }

    @Test
    void each_interval_is_sampled_once() {
        take(1_001, 0, 0);
        assertThat(history.isDue(1_004_999)).isFalse();
        assertThat(history.isDue(1_005_000)).isTrue();
    }
}
