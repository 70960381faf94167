package dev.balsa.node;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.acl.User;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.UserFile;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a node's ACL users, in increasing precedence: from the configuration, from the {@code users} file that the last
 * run saved in the data directory, and from the state of the metadata group. Stateless.
 *
 * <p>The file prevents a restarted node from falling back to its configuration until {@link UserRefresh} has
 * confirmed the users.
 */
final class NodeUsers {
    private static final Logger LOG = LoggerFactory.getLogger(NodeUsers.class);
    private static final String FILE = "users";

    private NodeUsers() {}

    /** Must be called before the ports open. Invalid users cause a {@link ConfigFile.ConfigException}. */
    static void start(NodeConfig config, Settings settings, Frontend frontend, MetadataStore metadata)
            throws IOException {
        Users users = frontend.users();
        settings.follow("acl-pubsub-default", value -> users.newUsersHaveAllChannels(value.equals("allchannels")));
        settings.follow("acllog-max-len", value -> frontend.aclLog().lengthMax(Kind.toInt(value)));
        users.links()
                .secret(config.clusterSecret(), !config.value("cluster-secret").isEmpty());
        users.links().alternateSecret(config.value("cluster-alternate-secret"));
        configure(config, frontend);
        if (!config.requirepass().isEmpty() && !users.mustAuthenticate()) {
            LOG.warn("requirepass has no effect, and clients need no password: the aclfile or a user line defines the"
                    + " default user without one. Give that user a password there");
        }
        if (config.members().size() > 1 && config.clusterSecret().isEmpty()) {
            users.unsafe("users need cluster-secret, the same on every node: without it, any client that reaches a"
                    + " cluster port could impersonate a node. Set it and restart the nodes");
        }
        Definition configured = users.definition();
        Path file = config.dir().resolve(FILE);
        if (Files.exists(file)) {
            users.take(read(file));
        }
        if (config.clusterPort() != 0 && !users.links().isSecretValid()) {
            LOG.warn("proxies and new nodes cannot log in: cluster-secret is not set, and the default user does not"
                    + " have full ACL permissions with requirepass. Set cluster-secret");
        }
        AtomicBoolean warned = new AtomicBoolean(warn(config, configured, users));
        metadata.watch(ClusterMetadata::users, SharedUsers::version, shared -> {
            changed(users, shared, file);
            // Warns once: during the replay if the node stopped right after the change, or else when users change.
            if (!warned.get()) {
                warned.set(warn(config, configured, users));
            }
        });
    }

    /** Warns about configured users that are overridden, and returns whether there are any. */
    private static boolean warn(NodeConfig config, Definition configured, Users users) {
        List<String> others = overruled(config, configured, users.definition());
        if (!others.isEmpty()) {
            LOG.warn(
                    "the configuration of {} differs from the ACL in force and is IGNORED: since the first ACL"
                            + " change, the cluster stores its own users. Update the configuration, or change a"
                            + " password in the cluster with 'ACL SETUSER {} resetpass >PASSWORD'",
                    String.join(", ", others),
                    others.getFirst());
        }
        return !others.isEmpty();
    }

    /** Returns the users whose definition by requirepass, user lines or the aclfile differs from the one in force. */
    static List<String> overruled(NodeConfig config, Definition configured, Definition now) {
        boolean ofDefault = !config.requirepass().isEmpty()
                || !config.aclFile().isEmpty()
                || config.users().stream()
                        .anyMatch(line -> line.values().getFirst().equals(User.DEFAULT));
        return configured.rules().entrySet().stream()
                .filter(user -> now.version() > 0
                        && (ofDefault || !user.getKey().equals(User.DEFAULT))
                        && !user.getValue().equals(now.rules().get(user.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void configure(NodeConfig config, Frontend frontend) throws IOException {
        if (!config.aclFile().isEmpty() && !config.users().isEmpty()) {
            throw config.users()
                    .getFirst()
                    .error("users are defined here and in the aclfile " + config.aclFile() + ": use only one of them");
        }
        boolean any = !config.users().isEmpty() || !config.aclFile().isEmpty();
        if (any && config.members().size() > 1 && config.clusterSecret().isEmpty()) {
            throw new ConfigFile.ConfigException("users need cluster-secret, the same on every node");
        }
        for (ConfigFile.Directive line : config.users()) {
            String problem = frontend.users()
                    .configure(line.values().stream().map(ConfigText::latin).toList());
            if (problem != null) {
                throw line.error(problem);
            }
        }
        if (!config.aclFile().isEmpty()) {
            Users read = UserFile.read(
                    Path.of(config.aclFile()),
                    frontend.commands(),
                    frontend.users().newUsersHaveAllChannels(),
                    config.requirepass());
            for (String line : UserFile.lines(read.definition())) {
                List<String> words = List.of(line.split(" ", -1));
                String problem = frontend.users().configure(words.subList(1, words.size()));
                if (problem != null) {
                    throw new ConfigFile.ConfigException(config.aclFile() + ": " + problem);
                }
            }
        }
    }

    private static void changed(Users users, SharedUsers shared, Path file) {
        users.take(new Definition(shared.version(), shared.rules()));
        try {
            List<String> lines = new ArrayList<>();
            lines.add(Long.toString(shared.version()));
            shared.rules().forEach((name, rules) -> lines.add(name + " " + rules));
            UserFile.write(file, lines);
        } catch (IOException e) {
            LOG.warn("cannot save the ACL users in {}: {}", file, e.getMessage());
        }
    }

    private static Definition read(Path file) throws IOException {
        SharedUsers known = SharedUsers.of(
                Files.readString(file, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1));
        return new Definition(known.version(), known.rules());
    }
}
