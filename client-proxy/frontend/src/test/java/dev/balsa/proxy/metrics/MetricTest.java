package dev.balsa.proxy.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The output of one metric in INFO and in the Prometheus format. */
class MetricTest {
    private static InfoName<Long> info(String field) {
        return new InfoName<>("Stats", field);
    }

    private static String lines(Metric<Long> figure, long source) {
        InfoText text = new InfoText();
        figure.info(source, text);
        return text.toString().replace("\r\n", "|");
    }

    private static List<String> samples(Metric<Long> figure, long source) {
        MetricsText text = new MetricsText();
        text.all(List.of(figure), source);
        return text.toString().lines().filter(line -> !line.startsWith("#")).toList();
    }

    @Test
    void a_value_is_written_in_the_words_of_both() {
        Metric<Long> bytes = info("a").bytes(of -> of).gauge("a_bytes", "A.");
        assertThat(lines(bytes, 1536)).isEqualTo("a:1536|a_human:1.50K|");
        assertThat(samples(bytes, 1536)).containsExactly("a_bytes 1536");
        Metric<Long> word = info("b").word("ok", "err", of -> of > 0).gauge("b", "B.");
        assertThat(lines(word, 0)).isEqualTo("b:err|");
        assertThat(samples(word, 1)).containsExactly("b 1");
        Metric<Long> ratio = info("c").decimal("%.2f", of -> of / 4.0).counter("c_total", "C.");
        assertThat(lines(ratio, 1)).isEqualTo("c:0.25|");
        assertThat(samples(ratio, 1)).containsExactly("c_total 0.25");
    }

    @Test
    void absent_values_are_omitted() {
        Metric<Long> figure = info("a").number(of -> of == 0 ? null : of).gauge("a", "A.");
        assertThat(lines(figure, 0)).isEmpty();
        MetricsText text = new MetricsText();
        text.all(List.of(figure), 0L);
        assertThat(text.toString()).isEmpty();
    }

    @Test
    void a_metric_of_several_items_has_a_line_for_each_and_one_family() {
        List<Metric<Long>> parts = List.of(
                new InfoName<Long>("", "half").number(one -> one / 2).gauge("half", "Of it."),
                new InfoName<Long>("", "all").number(one -> one));
        Metric<Long> each = info("number").each(of -> List.of(of, of + 2), "n", String::valueOf, parts);
        assertThat(lines(each, 4)).isEqualTo("number4:half=2,all=4|number6:half=3,all=6|");
        assertThat(samples(each, 4)).containsExactly("half{n=\"4\"} 2", "half{n=\"6\"} 3");
    }
}
