package dev.balsa.node.config;

import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.config.Directive;
import java.util.Set;

/** Decides whether CONFIG SET changes a directive on all nodes or on one. Stateless. */
public final class Scope {
    /** These concern the resources, files or credentials of one process, as do the TLS and backup directives. */
    private static final Set<String> LOCAL =
            Set.of("port", "maxclients", "loglevel", "shutdown-timeout", "node-maxmemory", "tier-placement");

    private Scope() {}

    public static boolean isClusterWide(Directive directive) {
        String name = directive.name();
        return directive.settable()
                && directive.effect() != Directive.Effect.AT_START
                && !LOCAL.contains(name)
                && !name.startsWith("tls-")
                && !name.startsWith("backup-")
                && !ConfigFile.isSecret(name)
                && !ConnectionDirectives.ALL.contains(directive);
    }
}
