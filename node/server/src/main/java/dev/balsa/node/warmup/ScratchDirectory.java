package dev.balsa.node.warmup;

import dev.balsa.node.files.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A private directory for the files of scratch nodes. It is on a memory file system, so the logs take the same path as
 * real ones, including the syncs, but never reach a disk. Its name contains the process id, by which a later process
 * recognizes what a killed one has left.
 */
record ScratchDirectory(Path path) implements AutoCloseable {
    private static final String PREFIX = "balsa-warm-up-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9]{1,18})-[0-9]+");

    static ScratchDirectory create(Path parent) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(
                parent, PREFIX + ProcessHandle.current().pid() + "-"));
    }

    /** Removes this user's directories whose process has ended. This process must not have one. */
    static void removeAbandoned(Path parent) throws IOException {
        UserPrincipal user = Files.getOwner(Path.of("/proc/self/task"));
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path directory : all) {
                Matcher name = NAME.matcher(directory.getFileName().toString());
                try {
                    if (name.matches()
                            && hasEnded(Long.parseLong(name.group(1)))
                            && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS)
                                    .equals(user)) {
                        Directories.remove(directory);
                    }
                } catch (NoSuchFileException | UncheckedIOException _) {
                    // Another process is removing it.
                }
            }
        }
    }

    /** In a container, a process has the same id as its predecessor. */
    private static boolean hasEnded(long pid) {
        return pid == ProcessHandle.current().pid() || ProcessHandle.of(pid).isEmpty();
    }

    @Override
    public void close() throws IOException {
        Directories.remove(path);
    }
}
