package dev.balsa.proto.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RespArraysTest {
    private final Args args = new Args();

    @Test
    void a_length_is_accepted_only_in_canonical_form() {
        List<String> lines = new ArrayList<>(List.of(""));
        for (int i = 0; lines.get(i).length() < 3; i++) {
            for (char next : "019/:-\r\n".toCharArray()) {
                lines.add(lines.get(i) + next);
            }
        }
        lines.removeIf(line -> line.contains("\r\n"));
        for (String line : lines) {
            for (int length = 0; length < 1_000; length++) {
                byte[] request = request(line, length);
                assertThat(RespArrays.decode(request, 0, request.length, args) == request.length)
                        .as("%s for %d bytes", line, length)
                        .isEqualTo(line.equals(Integer.toString(length)));
            }
        }
    }

    @Test
    void nothing_after_the_end_of_the_input_is_read() {
        for (int length : new int[] {0, 9, 10, 99, 100}) {
            byte[] request = request(Integer.toString(length), length);
            for (int end = 0; end < request.length; end++) {
                assertThat(RespArrays.decode(request, 0, end, args)).isZero();
                assertThat(RespArrays.decode(Arrays.copyOf(request, end), 0, end, args))
                        .isZero();
            }
        }
    }

    private static byte[] request(String line, int length) {
        return ("*1\r\n$" + line + "\r\n" + "x".repeat(length) + "\r\n").getBytes(ISO_8859_1);
    }
}
