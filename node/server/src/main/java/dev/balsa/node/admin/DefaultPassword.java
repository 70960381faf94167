package dev.balsa.node.admin;

import dev.balsa.proto.acl.Password;
import dev.balsa.proto.acl.User;
import dev.balsa.proxy.acl.Definition;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The effective value of {@code requirepass} once the cluster's users override the configuration. Stateless. */
final class DefaultPassword {
    private DefaultPassword() {}

    /**
     * Returns the configured password while it is valid, or an empty string if none is needed. Otherwise returns the
     * hash of the current password in ACL syntax, because the plaintext is not stored.
     */
    static String shown(String configured, Definition users) {
        String rules = users.rules().get(User.DEFAULT);
        if (users.version() == 0 || rules == null) {
            return configured;
        }
        List<String> words = List.of(rules.split(" ", -1));
        if (words.contains("nopass")) {
            return "";
        }
        return words.contains("#" + Password.hash(configured.getBytes(StandardCharsets.UTF_8)))
                ? configured
                : words.stream()
                        .filter(word -> word.startsWith("#"))
                        .findFirst()
                        .orElse("");
    }
}
