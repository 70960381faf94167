package dev.balsa.node.backup;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An ACL file {@code users/MILLIS.acl} of the {@link LegacyLog}, with all users after a change. */
record UserVersion(Instant since) {
    static final String FOLDER = "users/";
    private static final Pattern NAME = Pattern.compile(FOLDER + "([0-9]{1,18})\\.acl");

    String name() {
        return FOLDER + since.toEpochMilli() + ".acl";
    }

    static @Nullable UserVersion of(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? new UserVersion(Instant.ofEpochMilli(Long.parseLong(parts.group(1)))) : null;
    }

    /** Returns the content of an ACL file with these lines. */
    static byte[] file(List<String> lines) {
        return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    static List<String> lines(byte[] file) {
        return new String(file, StandardCharsets.ISO_8859_1).lines().toList();
    }
}
