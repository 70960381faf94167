package dev.balsa.node.admin;

import dev.balsa.node.controller.MetadataStore;
import dev.balsa.proto.acl.Password;
import dev.balsa.proto.acl.User;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Plan;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code requirepass}, which stands for the password of the cluster's default user. Immutable; the methods
 * that change it block.
 */
record DefaultPassword(Settings settings, MetadataStore metadata, Frontend frontend) {
    static final String DIRECTIVE = "requirepass";

    private static final long RETRY_MILLIS = 20;

    /** A change of settings, which returns null or the error line. */
    interface Setter {
        @Nullable
        String set() throws InterruptedException;
    }

    /** Runs the setter for the changes, and then replicates the password among them. Returns null or the error line. */
    @Nullable
    String change(List<Settings.Change> changes, Setter setter) throws InterruptedException {
        String before = settings.value(DIRECTIVE);
        String refused = setter.set();
        for (Settings.Change change : changes) {
            if (refused == null && change.name().equals(DIRECTIVE)) {
                refused = replicate(change.value());
                if (refused != null) {
                    keep(before);
                }
            }
        }
        return refused;
    }

    private @Nullable String replicate(String password) throws InterruptedException {
        long deadline = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(frontend.settings().routeTimeoutMillis());
        UserWriter writer = new UserWriter(metadata, frontend.users());
        String failure = "too many concurrent changes to ACL users";
        do {
            try {
                Plan plan = frontend.users().planRequirepass(password);
                if (plan instanceof Plan.Refused(String line)) {
                    return line;
                }
                if (plan instanceof Plan.Change change && writer.write(change)) {
                    List<byte[]> hint = InternalCommand.CONFIG.words("APPLY", DIRECTIVE, ConfigText.bytes(password));
                    CompletableFuture.allOf(frontend.userReads().inOtherProcesses(), frontend.askOthers(2, hint, true))
                            .join();
                    return null;
                }
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            }
            Thread.sleep(RETRY_MILLIS);
        } while (System.nanoTime() - deadline < 0);
        return "ERR the outcome is unknown: " + failure;
    }

    /** Takes the plaintext from another node, for CONFIG GET, CONFIG REWRITE and links, if it is still valid. */
    void adopt(String password) throws IOException, InterruptedException {
        new UserWriter(metadata, frontend.users()).catchUp();
        Definition users = frontend.users().definition();
        if (users.version() > 0 && shown(password, users).equals(password)) {
            keep(password);
        }
    }

    private void keep(String password) {
        var _ = settings.set(List.of(new Settings.Change(DIRECTIVE, password)));
    }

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
