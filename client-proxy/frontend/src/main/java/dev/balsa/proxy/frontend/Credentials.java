package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * Who AUTH or HELLO says to be.
 *
 * @param named whether the user is named; else it is the default user
 * @param passwordAt index of the argument
 */
public record Credentials(String user, boolean named, int passwordAt) {
    /** Null if the request names nobody, or not as it should. */
    public static @Nullable Credentials of(Args args) {
        if (args.is(0, "AUTH")) {
            return switch (args.count()) {
                case 2 -> new Credentials(User.DEFAULT, false, 1);
                case 3 -> new Credentials(args.text(1), true, 2);
                default -> null;
            };
        }
        // What stands before it can only be SETNAME with a name.
        for (int i = 2; i + 2 < args.count() && args.is(0, "HELLO"); i += 2) {
            if (args.is(i, "AUTH")) {
                return new Credentials(args.text(i + 1), true, i + 2);
            }
        }
        return null;
    }
}
