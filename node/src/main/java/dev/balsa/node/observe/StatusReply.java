package dev.balsa.node.observe;

import dev.balsa.proto.resp.RespReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node answers to BALSA STATUS, or a part of it, as other nodes read it. Immutable. */
public record StatusReply(RespReply map) {
    /** @param bytes in RESP2, where a map is an array of names and values */
    public static StatusReply of(byte[] bytes) {
        return new StatusReply(RespReply.parse(bytes));
    }

    private @Nullable RespReply value(String name) {
        if (map instanceof RespReply.Array(List<RespReply> items)) {
            for (int i = 0; i + 1 < items.size(); i += 2) {
                if (items.get(i) instanceof RespReply.Bulk key && key.text().equals(name)) {
                    return items.get(i + 1);
                }
            }
        }
        return null;
    }

    /** Whether there is such a field: older versions have fewer. */
    public boolean has(String name) {
        return value(name) != null;
    }

    /** Empty if there is none. */
    public String text(String name) {
        return value(name) instanceof RespReply.Bulk text ? text.text() : "";
    }

    /** 0 if there is none. */
    public long number(String name) {
        return value(name) instanceof RespReply.Int(long number) ? number : 0;
    }

    /** Parts that are maps themselves; none if there is no such list. */
    public List<StatusReply> list(String name) {
        return value(name) instanceof RespReply.Array(List<RespReply> items)
                ? items.stream().map(StatusReply::new).toList() : List.of();
    }
}
