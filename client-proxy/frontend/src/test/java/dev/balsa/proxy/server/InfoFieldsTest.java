package dev.balsa.proxy.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InfoFieldsTest {
    @Test
    void lines_with_the_same_name_are_all_kept() {
        String text = "# Modules\r\nmodule:name=ReJSON,ver=1\r\nmodule:name=bf,ver=1\r\n";

        assertThat(new InfoFields(text)).hasToString(text);
    }

    @Test
    void counts_are_summed_and_the_mean_ttl_is_weighted() {
        InfoFields sums = new InfoFields("# Keyspace\r\ndb0:keys=5,expires=3,avg_ttl=100\r\n")
                .plus(new InfoFields("# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=500\r\n"))
                .plus(new InfoFields("# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\n"));

        assertThat(sums.section("Keyspace")).containsEntry("db0", "keys=8,expires=4,avg_ttl=200");
    }
}
