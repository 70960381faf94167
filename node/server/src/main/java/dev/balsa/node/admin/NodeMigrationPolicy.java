package dev.balsa.node.admin;

import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.controller.MigrationPolicy;
import dev.balsa.proto.log.Feature;
import dev.balsa.proxy.config.Settings;

/** Derives the restrictions on slot migration from this node's settings. Thread-safe. */
public record NodeMigrationPolicy(Settings settings, VersionFile version) implements MigrationPolicy {
    @Override
    public String refusal() {
        return hasFeed() && !version.supports(Feature.TIMED_HANDOVER)
                ? "slots cannot move while the change feed is enabled and "
                        + version.get().unfinalizedReason()
                : "";
    }

    @Override
    public boolean hasFeed() {
        return !settings.value("feed-max-bytes").equals("0");
    }
}
