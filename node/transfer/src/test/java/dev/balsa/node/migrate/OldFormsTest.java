package dev.balsa.node.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.resp.Args;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Relative TTLs in a recorded Redis 6.2 stream become absolute expiry times, however late they are applied. */
class OldFormsTest {
    @ParameterizedTest
    @CsvSource({
        "EXPIRE k 10, PEXPIREAT k 15000",
        "PEXPIRE k 10, PEXPIREAT k 5010",
        "EXPIRE k -1, PEXPIREAT k 4000",
        "SETEX k 10 v, SET k v PXAT 15000",
        "PSETEX k 10 v, SET k v PXAT 5010",
        "SET k EX PX 10, SET k EX PXAT 5010",
        "SET k v NX EX 10, SET k v NX PXAT 15000",
        "SET k v PXAT 9, SET k v PXAT 9",
        "SET k v KEEPTTL, SET k v KEEPTTL",
        "GETEX k EX 10, GETEX k PXAT 15000",
        "RESTORE k 10 x REPLACE, RESTORE k 5010 x REPLACE ABSTTL",
        "RESTORE k 0 x, RESTORE k 0 x",
        "RESTORE k 10 x absttl, RESTORE k 10 x absttl",
        "HGETDEL k x 1 f, HGETDEL k FIELDS 1 f",
        "HPERSIST k x 1 f, HPERSIST k FIELDS 1 f",
        "INCR k, INCR k"
    })
    void a_span_becomes_a_instant(String sent, String taken) {
        Args command = Args.of(sent.split(" "));
        Args dated = OldForms.normalize(command.text(0), command, () -> 5_000);
        StringBuilder text = new StringBuilder(dated.text(0));
        for (int i = 1; i < dated.count(); i++) {
            text.append(' ').append(dated.text(i));
        }
        assertThat(text).hasToString(taken);
    }
}
