package dev.balsa.node.admin;

import dev.balsa.proto.acl.Password;
import dev.balsa.proto.acl.User;
import dev.balsa.proxy.acl.Definition;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** {@code requirepass} as it is, once the cluster's users count and no longer the configuration's. Stateless. */
final class DefaultPassword {
    private DefaultPassword() {}

    /**
     * The configured password while it is one, empty if none is needed, else the hash of the one that is, as ACL rules
     * have it: nobody knows more.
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
                : words.stream().filter(word -> word.startsWith("#")).findFirst().orElse("");
    }
}
