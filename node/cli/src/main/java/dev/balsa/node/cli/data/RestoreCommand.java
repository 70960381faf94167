package dev.balsa.node.cli.data;

import dev.balsa.node.aof.Staging;
import dev.balsa.node.backup.Restoration;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AccessOptions;
import dev.balsa.node.client.Endpoint;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.files.WholeFile;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.UserFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa restore}. */
@Command(
        name = "restore",
        sortOptions = false,
        description =
                "Restore a backup into a running cluster or an RDB file, by default at the newest recovery" + " point.",
        footer = {
            "",
            "Times are UTC unless they have an offset: 14:03:20, 2026-12-20T14:03:20+08:00. The state is that of the "
                    + "last recovery point up to that time; there is one each second. Exit status 1 means that "
                    + "something is missing, even if the rest was restored.",
            "",
            "Examples:",
            "  balsa restore /backups/prod --into 10.0.0.1:6379",
            "  balsa restore /backups/prod --at 14:03:20 --rdb then.rdb",
            "  balsa restore /backups/prod --at 14:03:20 --match 'users:*' --into 10.0.0.1:6379 --replace",
            "  balsa restore /backups/prod --before FLUSHALL --into 10.0.0.1:6379 --missing-only"
        })
public final class RestoreCommand extends Subcommand implements Callable<Integer> {
    private static final int TIMEOUT_MILLIS = 10_000;
    /** The value of --into without an argument. It is not empty, so that an unset shell variable is refused. */
    private static final String DEFAULT_ADDRESS = "<default>";

    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Restore to the last recovery point at or before this time (UTC unless it has an offset).")
    private @Nullable Instant at;

    @Option(
            names = "--before",
            paramLabel = "COMMAND",
            description = "Restore to just before the last command that starts with these words, for example FLUSHALL"
                    + " or \"DEL users\".")
    private String before = "";

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Restore the full backup with this id, without later changes.")
    private String id = "";

    @Mixin
    private final KeyPatterns keys = new KeyPatterns();

    @Option(
            names = "--users",
            description = "With --into: also create the backup's users, and overwrite the rules and passwords of"
                    + " existing users with the same names.")
    private boolean restoresUsers;

    @Option(
            names = "--aclfile",
            paramLabel = "FILE",
            description = "Also write the backup's users to this ACL file. An existing file is overwritten.")
    private @Nullable Path aclFile;

    @Option(
            names = "--rdb",
            paramLabel = "FILE",
            description = "Write the restored data to this RDB file, which Redis can load. An existing file is"
                    + " overwritten.")
    private @Nullable Path rdb;

    @Option(
            names = "--into",
            arity = "0..1",
            fallbackValue = DEFAULT_ADDRESS,
            paramLabel = "HOST:PORT",
            description = "Restore into the running cluster at this address or URL; without a value, at the default"
                    + " address of 'balsa status'. It may have any number of groups. If it has keys, --missing-only or"
                    + " --replace is required.")
    private @Nullable String address;

    @Mixin
    private final AccessOptions access = new AccessOptions();

    @Option(
            names = "--missing-only",
            description = "With --into: restore only the keys and function libraries that the cluster lacks.")
    private boolean missingOnly;

    @Option(
            names = "--replace",
            description = "With --into: overwrite existing keys and function libraries that have the same name as a"
                    + " restored one. Other keys are not deleted.")
    private boolean replace;

    @Option(
            names = {"--keep-ttl", "--keep-deadlines"},
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "With --into: keys keep their expiry times by default, so those that have expired are left"
                    + " out. --no-keep-ttl revives them: every key gets the TTL that remained at the recovery point.")
    private boolean keepDeadlines;

    @Option(
            names = "--spool",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory for temporary files; needs as much space as the data set (default:"
                    + " ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private Path spool;

    @Override
    public Integer call() throws IOException {
        quiet();
        Path file = rdb;
        if ((address == null) == (file == null)) {
            throw new UserError(
                    "specify exactly one target: --into HOST:PORT for a running cluster, or --rdb FILE for a file");
        }
        if (!id.isEmpty() && (at != null || !before.isEmpty())) {
            throw new UserError("--id cannot be combined with --at or --before");
        }
        if (restoresUsers && address == null) {
            throw new UserError("--users needs --into: use --aclfile FILE with --rdb");
        }
        Endpoint to = address == null
                ? null
                : access.endpoint(address.equals(DEFAULT_ADDRESS) ? null : address)
                        .forAnyKey();
        if (to != null) {
            checkEmpty(to);
        }
        Instant until = at == null ? Instant.MAX : at;
        try (Fetched fetched = Fetched.of(
                        place.archive(), new Restoration.RestoreTarget(id, until, before), spool, this::println);
                Staging all = fetched.load();
                Staging matches = keys.isEmpty() ? null : all.matching(keys)) {
            Staging staging = matches == null ? all : matches;
            println((staging.keys() == 1 ? "1 key" : staging.keys() + " keys") + " as of " + fetched.recoveryPoint());
            List<String> users = fetched.users();
            if (users == null && (restoresUsers || aclFile != null)) {
                throw new UserError("this backup has no users: leave out --users and --aclfile. Nothing was restored");
            }
            if (file != null) {
                if (!staging.catalog().indexes().isEmpty()) {
                    println("'balsa import' loads the search indexes of " + file + "; Redis does not");
                }
                save(staging, file);
            }
            if (to != null) {
                bring(staging, to, fetched.recoveryPoint());
            }
            if (users != null) {
                restoreUsers(users, to);
            }
            fetched.requireComplete();
        }
        return 0;
    }

    /** Replaces the file atomically. Only its owner may read it. */
    private void save(Staging staging, Path file) throws IOException {
        boolean exists = Files.exists(file);
        Path target = exists ? file.toRealPath() : file.toAbsolutePath();
        if (exists && !Files.isRegularFile(target)) {
            staging.save(file);
            return;
        }
        Path draft = Files.createTempFile(target.getParent(), target.getFileName() + ".", ".part");
        try {
            staging.save(draft);
            WholeFile.putInPlace(draft, target);
        } finally {
            Files.deleteIfExists(draft);
        }
        if (exists) {
            println("replaced " + file);
        }
    }

    private void restoreUsers(List<String> lines, @Nullable Endpoint to) throws IOException {
        if (aclFile != null) {
            UserFile.write(aclFile.toAbsolutePath(), lines);
        }
        if (restoresUsers && to != null) {
            try (RespClient client = RespClient.open(to.address(), to.access(), TIMEOUT_MILLIS)) {
                // The account of this connection comes last, because its new rules may forbid ACL SETUSER.
                String own = "user " + ((RespReply.Bulk) client.ask("ACL", "WHOAMI")).text() + " ";
                for (String line : lines.stream()
                        .sorted(Comparator.comparing(one -> one.startsWith(own)))
                        .toList()) {
                    String[] words = line.replaceFirst("^user ([^ ]+)", "ACL SETUSER $1 reset")
                            .split(" ", -1);
                    client.ask(Stream.of(words)
                            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                            .toArray(byte[][]::new));
                }
            }
            println("restored " + lines.size() + " users");
        } else if (aclFile == null && lines.size() > 1) {
            println("the backup also has " + lines.size() + " users: --users or --aclfile restores them");
        }
    }

    private void checkEmpty(Endpoint to) throws IOException {
        try (RespClient client = RespClient.open(to.address(), to.access(), TIMEOUT_MILLIS)) {
            boolean empty =
                    !((RespReply.Bulk) client.ask("INFO", "keyspace")).text().contains("keys=");
            if (!empty && !missingOnly && !replace) {
                throw new UserError(to.address() + " is not empty: use --missing-only to keep existing keys, or"
                        + " --replace to overwrite them");
            }
        }
    }

    private void bring(Staging staging, Endpoint to, Instant moment) throws IOException {
        long later = keepDeadlines
                ? 0
                : Math.max(0, Duration.between(moment, Instant.now()).toMillis());
        try (ImportLink link =
                new ImportLink(to.address(), to.access(), spec.commandLine().getOut())) {
            ImportRun run = new ImportRun(staging, link, new ImportRun.Manner(replace, later), this::println);
            try {
                run.run();
            } catch (IOException e) {
                throw new UserError(to.address() + ": " + e.getMessage() + ". " + run.progress()
                        + "; repeat the command with --missing-only");
            }
        }
    }
}
