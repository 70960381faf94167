package dev.balsa.node;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.SharedUsers;
import dev.balsa.proto.acl.User;
import dev.balsa.proxy.acl.ConfiguredUsers;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.UserFile;
import dev.balsa.proxy.acl.UserRecord;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a node's ACL users, in increasing precedence: from the configuration, from the {@code users} file that the last
 * run saved in the data directory, and from the state of the metadata group. Thread-safe.
 *
 * <p>The file prevents a restarted node from falling back to its configuration until {@link UserRefresh} has
 * confirmed the users. A second file has the {@link UserRecord}, by which a node recognizes edits of its configuration.
 */
final class NodeUsers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeUsers.class);
    private static final String FILE = "users";
    private static final String RECORD_FILE = "users-configured";

    private final Users users;
    private final Path directory;
    /** The version of the users that was saved last. */
    private long savedVersion;

    private boolean closed;

    private NodeUsers(Users users, Path directory) {
        this.users = users;
        this.directory = directory;
    }

    /** Must be called before the ports open. Invalid users cause a {@link ConfigFile.ConfigException}. */
    static NodeUsers start(NodeConfig config, Settings settings, Frontend frontend, MetadataStore metadata)
            throws IOException {
        Users users = frontend.users();
        settings.follow("acl-pubsub-default", value -> users.newUsersHaveAllChannels(value.equals("allchannels")));
        settings.follow("acllog-max-len", value -> frontend.aclLog().lengthMax(Kind.toInt(value)));
        users.links()
                .secret(config.clusterSecret(), !config.value("cluster-secret").isEmpty());
        users.secretOfMembers(() -> frontend.view().map().nodes().size() > 1 ? config.clusterSecret() : "");
        users.links().alternateSecret(config.value("cluster-alternate-secret"));
        SortedMap<String, String> configured = configure(config, frontend);
        users.revertTo(new Definition(0, configured));
        User ofDefault = users.defaultAccount().user();
        if (!config.requirepass().isEmpty()
                && ofDefault.enabled()
                && !ofDefault.accepts(ConfigText.bytes(config.requirepass()))) {
            LOG.warn("requirepass has no effect: as in Redis, the password that the aclfile or a user line gives the"
                    + " default user takes precedence");
        }
        if (config.members().size() > 1 && config.clusterSecret().isEmpty()) {
            users.unsafe("users need cluster-secret, the same on every node: without it, any client that reaches a"
                    + " cluster port could impersonate a node. Set it and restart the nodes");
        }
        settings.onChange("requirepass", password -> {
            if (!password.isEmpty() && !users.unsafe().isEmpty()) {
                return users.unsafe();
            }
            users.links().requirepass(password);
            return null;
        });
        NodeUsers files = new NodeUsers(users, config.dir());
        files.load(configured);
        if (config.clusterPort() != 0 && !users.links().isSecretValid()) {
            LOG.warn("proxies and new nodes cannot log in: cluster-secret is not set, and the default user does not"
                    + " have full ACL permissions with requirepass. Set cluster-secret");
        }
        users.configured().onApplied(files::save);
        metadata.watch(ClusterMetadata::users, SharedUsers::version, shared -> {
            users.take(new Definition(shared.version(), shared.rules()));
            // A sync must not hold up the group.
            var _ = metadata.cluster().scheduler().start(files::saveChanges);
        });
        return files;
    }

    /** Returns the users that requirepass, user lines and the aclfile define. */
    private static SortedMap<String, String> configure(NodeConfig config, Frontend frontend) throws IOException {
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
        Users users = frontend.users();
        return ConfiguredUsers.withDefault(
                config.aclFile().isEmpty()
                        ? users.definition().rules()
                        : UserFile.read(
                                Path.of(config.aclFile()), frontend.commands(), users.newUsersHaveAllChannels()),
                users.defaultRules(config.requirepass()),
                !config.requirepass().isEmpty());
    }

    private synchronized void load(SortedMap<String, String> configured) throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file)) {
            SharedUsers known = SharedUsers.of(Files.readAllBytes(file));
            users.take(new Definition(known.version(), known.rules()));
        }
        savedVersion = users.version();
        Path recordFile = directory.resolve(RECORD_FILE);
        UserRecord last = Files.exists(recordFile) ? UserRecord.of(Files.readAllBytes(recordFile)) : null;
        // After a rollback, an earlier release may have changed the users without keeping the record.
        if (last != null && last.configured().version() >= savedVersion) {
            users.takeHistory(last);
            users.configured().start(configured, last);
        } else {
            users.configured().start(configured, null);
        }
    }

    private synchronized void saveChanges() {
        if (users.version() != savedVersion) {
            save();
        }
    }

    private synchronized void save() {
        if (closed) {
            return;
        }
        Definition now = users.definition();
        try {
            UserFile.write(
                    directory.resolve(RECORD_FILE),
                    users.configured().toStore(now.version()).lines());
            if (now.version() != savedVersion) {
                List<String> lines = new ArrayList<>(List.of(Long.toString(now.version())));
                now.rules().forEach((name, rules) -> lines.add(name + " " + rules));
                UserFile.write(directory.resolve(FILE), lines);
                savedVersion = now.version();
            }
        } catch (IOException e) {
            BackgroundFailures.record("saving the ACL users", e);
        }
    }

    /** Saves the changes that the replica has not reported yet. */
    @Override
    public synchronized void close() {
        if (users.areConfirmed()) {
            saveChanges();
        }
        closed = true;
    }
}
