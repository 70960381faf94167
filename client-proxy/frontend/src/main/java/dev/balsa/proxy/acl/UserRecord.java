package dev.balsa.proxy.acl;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about its users beside those in force. It stores this, and tells it to other processes. Immutable.
 *
 * @param configured the users of the node's configuration, with the version of the users in force
 * @param history see {@link UserHistory#entries}
 */
public record UserRecord(Definition configured, List<String> history) {
    /** The argument of BALSA USERS that asks for the record. */
    public static final String QUERY = "CONFIGURED";

    public static Args query() {
        return InternalCommand.USERS.args(QUERY);
    }

    /** Returns null for the reply of an earlier release, and for an error. */
    public static @Nullable UserRecord ofReply(byte[] reply) {
        return RespReply.parse(reply) instanceof RespReply.Bulk(byte[] bytes) ? of(bytes) : null;
    }

    /** @throws IllegalArgumentException if the bytes are not the result of {@link #lines} */
    public static UserRecord of(byte[] bytes) {
        String[] lines = new String(bytes, StandardCharsets.ISO_8859_1).split("\n", -1);
        TreeMap<String, String> rules = new TreeMap<>();
        List<String> history = new ArrayList<>();
        for (String line : lines) {
            String[] words = line.split(" ", 3);
            if (words.length == 3 && words[0].equals("user")) {
                rules.put(words[1], words[2]);
            } else if (words.length == 2 && words[0].equals("past")) {
                history.add(words[1]);
            }
        }
        return new UserRecord(new Definition(Long.parseLong(lines[0]), rules), history);
    }

    /** Returns the version, a line for each user as in an ACL file, and a line for each entry of the history. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(Long.toString(configured.version())));
        lines.addAll(UserFile.lines(configured));
        history.forEach(entry -> lines.add("past " + entry));
        return lines;
    }

    public byte[] toBytes() {
        return String.join("\n", lines()).getBytes(StandardCharsets.ISO_8859_1);
    }
}
