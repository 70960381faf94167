package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * The credentials in an AUTH or HELLO request.
 *
 * @param named true if the request names a user; otherwise the default user is meant
 * @param passwordAt the index of the password argument
 */
public record Credentials(String user, boolean named, int passwordAt) {
    /** Returns null if the request has no credentials or is malformed. */
    public static @Nullable Credentials of(Args args) {
        if (args.is(0, "AUTH")) {
            return switch (args.count()) {
                case 2 -> new Credentials(User.DEFAULT, false, 1);
                case 3 -> new Credentials(args.text(1), true, 2);
                default -> null;
            };
        }
        // Only SETNAME with its argument can precede AUTH.
        for (int i = 2; i + 2 < args.count() && args.is(0, "HELLO"); i += 2) {
            if (args.is(i, "AUTH")) {
                return new Credentials(args.text(i + 1), true, i + 2);
            }
        }
        return null;
    }
}
