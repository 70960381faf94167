package dev.balsa.proto.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordCodecTest {
    private sealed interface Message {}

    private record Part(long usedBytes) {}

    private record WholeNode(
            String name,
            @RecordCodec.Added @RecordCodec.Named("level") int version,
            boolean up,
            List<Part> parts,
            @RecordCodec.Added @RecordCodec.Joined List<String> members,
            Optional<Part> extra)
            implements Message {}

    private static final Map<String, Object> OLDEST =
            Map.of("type", "whole-node", "name", "a", "up", 1L, "parts", List.of());

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void a_message_survives_both_protocols(int protocol) throws IOException {
        Message message = new WholeNode(
                "Zürich", 4, true, List.of(new Part(1L << 40)), List.of("a", "b"), Optional.of(new Part(-1)));
        RespWriter out = new RespWriter(16).protocol(protocol);
        RecordCodec.write(out, message);
        assertThat(RecordCodec.read(Message.class, RespReply.parse(out.copy()))).isEqualTo(message);
        assertThat(RecordCodec.fields(message))
                .hasToString(
                        "{type=whole-node, name=Zürich, level=4, up=1, parts=[{used-bytes=1099511627776}], members=a,b, extra={used-bytes=-1}}");
    }

    @Test
    void releases_may_differ_in_added_and_unknown_fields() {
        Map<String, Object> fields = new HashMap<>(OLDEST);
        fields.put("future", List.of(1L));
        assertThat(RecordCodec.decode(Message.class, fields))
                .isEqualTo(new WholeNode("a", 0, true, List.of(), List.of(), Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"type", "name", "up", "parts"})
    void a_required_field_that_is_missing_or_of_another_type_is_named(String name) {
        Map<String, Object> fields = new HashMap<>(OLDEST);
        fields.remove(name);
        assertThatThrownBy(() -> RecordCodec.decode(Message.class, fields)).hasMessageContaining("'" + name + "'");
        fields.put(name, Map.of());
        assertThatThrownBy(() -> RecordCodec.decode(Message.class, fields)).hasMessageContaining("'" + name + "'");
    }

    @Test
    void an_error_reply_is_no_empty_message() {
        assertThatThrownBy(() -> RecordCodec.read(Part.class, new RespReply.Error("LOADING wait")))
                .isInstanceOf(IOException.class)
                .hasMessage("LOADING wait");
    }
}
