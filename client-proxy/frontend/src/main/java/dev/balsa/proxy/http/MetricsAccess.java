package dev.balsa.proxy.http;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.frontend.Frontend;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Access control for metrics: any ACL user that may run INFO may read them, with its usual password. Stateless. */
final class MetricsAccess {
    private static final Args INFO = Args.of("INFO");
    private static final String SCHEME = "Basic ";

    private MetricsAccess() {}

    /**
     * Returns the error response, or null if the client may read metrics.
     *
     * @param authorization the header; if null, the default user applies, provided it needs no password
     * @param client the client's address, for ACL LOG
     */
    static @Nullable Answer refusal(Frontend frontend, @Nullable String authorization, String client) {
        if (frontend.users().state() == Users.State.UNKNOWN) {
            return Pages.USERS_UNCONFIRMED;
        }
        if (authorization == null) {
            User user = frontend.users().defaultAccount().user();
            return user.enabled() && user.noPassword()
                    ? refusal(frontend, user)
                    : who("a user and a password are required");
        }
        String[] words = words(authorization);
        if (words == null) {
            return who("only basic authentication is supported");
        }
        String name = words[0].isEmpty() ? User.DEFAULT : words[0];
        Account account = frontend.users().authenticate(name, words[1].getBytes(StandardCharsets.ISO_8859_1));
        if (account == null) {
            frontend.aclLog().add(Denial.Reason.AUTH, "toplevel", "AUTH", name, "addr=" + client + " name=http-port");
            return who("wrong user or password, or the user is disabled");
        }
        return refusal(frontend, account.user());
    }

    private static @Nullable Answer refusal(Frontend frontend, User user) {
        CommandEntry info = frontend.commands().find("info");
        return info != null && user.check(info, INFO, 0) == null
                ? null
                : Answer.of(403, "user " + user.name() + " may not run INFO: ACL SETUSER " + user.name() + " +info");
    }

    private static Answer who(String why) {
        return Answer.of(401, why + ": log in as a user that may run INFO");
    }

    /** Returns the user name and password as Latin-1 strings, or null if the header has none. */
    private static String @Nullable [] words(String authorization) {
        if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return null;
        }
        try {
            byte[] bytes = Base64.getDecoder()
                    .decode(authorization.substring(SCHEME.length()).strip());
            String[] words = new String(bytes, StandardCharsets.ISO_8859_1).split(":", 2);
            return words.length == 2 ? words : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
