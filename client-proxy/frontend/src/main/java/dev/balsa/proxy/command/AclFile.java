package dev.balsa.proxy.command;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.ConfiguredUsers;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Plan;
import dev.balsa.proxy.acl.UserFile;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.route.Pending;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ACL LOAD and ACL SAVE on this process's {@code aclfile}. Loading replaces the cluster's users with those of the file.
 * File I/O runs on a separate thread, everything else on the connection's event loop.
 */
final class AclFile {
    private static final String NO_FILE = "ERR This Redis instance is not configured to use an ACL file. The cluster"
            + " persists its users automatically: ACL SETUSER and ACL DELUSER need no ACL SAVE.";

    private static final Logger LOG = LoggerFactory.getLogger(AclFile.class);

    private final Client client;
    private final Pending pending;
    private final String file;

    AclFile(Client client, Pending pending) {
        this.client = client;
        this.pending = pending;
        this.file = client.frontend().settings().aclFile();
    }

    void load() {
        Users users = client.frontend().users();
        boolean hasRequirepass = !client.frontend().settings().requirepass().isEmpty();
        off(() -> {
            SortedMap<String, String> read =
                    UserFile.read(Path.of(file), client.frontend().commands(), users.newUsersHaveAllChannels());
            // The password in force takes the place of requirepass, which may have been revoked.
            Supplier<Plan> plan = () -> users.planReplace(ConfiguredUsers.withDefault(
                    read, users.defaultAccount().user().rules(), hasRequirepass));
            return () -> new UserChanges.Attempt(client, pending, plan, _ -> off(() -> inForce(read))).start();
        });
    }

    void save() {
        off(() -> {
            Definition users = client.frontend().users().definition();
            UserFile.write(Path.of(file), UserFile.lines(users));
            return inForce(users.rules());
        });
    }

    /** Records the content of the file, with which the next start compares it. */
    private Runnable inForce(SortedMap<String, String> defined) {
        Users users = client.frontend().users();
        String requirepass = client.frontend().settings().requirepass();
        users.configured()
                .replace(ConfiguredUsers.withDefault(defined, users.defaultRules(requirepass), !requirepass.isEmpty()));
        return () -> answer("");
    }

    /** Blocking work that returns a continuation to run on the event loop. */
    private interface Blocking {
        Runnable run() throws IOException;
    }

    private void off(Blocking work) {
        if (file.isEmpty()) {
            answer(NO_FILE);
            return;
        }
        Thread.ofVirtual().name("aclfile").start(() -> {
            Runnable next;
            try {
                next = work.run();
            } catch (NoSuchFileException _) {
                next = () -> answer("ERR Error loading ACLs, opening file '" + file + "': No such file or directory");
            } catch (FileSystemException e) {
                LOG.warn("cannot read or write the aclfile {}: {}", file, e.toString());
                next = () -> answer("ERR There was an error trying to load or save the ACLs. Please check the server "
                        + "logs for more information");
            } catch (IOException e) {
                next = () -> answer("ERR " + e.getMessage());
            }
            client.loop().loop().execute(next);
        });
    }

    private void answer(String error) {
        RespWriter out = client.loop().writer(pending.protocol());
        if (error.isEmpty()) {
            out.ok();
        } else {
            out.error(error);
        }
        pending.reply(out.array(), 0, out.length());
    }
}
