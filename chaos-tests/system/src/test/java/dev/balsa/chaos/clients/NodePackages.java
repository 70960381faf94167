package dev.balsa.chaos.clients;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Installs the programs of {@code src/test/npm} and their packages. */
public final class NodePackages {
    private static final Path SOURCE = Path.of("src/test/npm");
    private static final Path INSTALLED = Path.of("target/npm");
    /** Matches the npm errors for a registry that is unreachable, lacks the packages or denies them. */
    private static final Pattern UNOBTAINABLE = Pattern.compile(
            "ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|E?TIMEDOUT|ENETUNREACH|EHOSTUNREACH|E40[1-4]|E5\\d\\d");

    private NodePackages() {}

    /** Installs the packages ahead of tests that run without a network. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        install();
    }

    /** Returns the path of a program after {@link #install}. */
    public static String program(String name) {
        return INSTALLED.resolve(name).toString();
    }

    /** Installs the versions in package-lock.json, and keeps packages that are already installed. */
    public static synchronized void install() throws IOException, InterruptedException {
        Files.createDirectories(INSTALLED);
        // Test classes in other JVMs install into the same directory.
        try (FileChannel file = FileChannel.open(INSTALLED.resolve("install.lock"), CREATE, WRITE);
                FileLock _ = file.lock()) {
            installLocked();
        }
    }

    private static void installLocked() throws IOException, InterruptedException {
        Prerequisites.program("node");
        Prerequisites.program("npm");
        String version = Tool.run("", List.of("node", "--version")).output().strip();
        int major = Integer.parseInt(version.substring(1, version.indexOf('.')));
        Prerequisites.require(major >= 26, "Node.js 26 or later, not " + version);
        Path lock = INSTALLED.resolve("package-lock.json");
        boolean same = Files.exists(lock)
                && Files.isDirectory(INSTALLED.resolve("node_modules"))
                && Files.mismatch(lock, SOURCE.resolve("package-lock.json")) < 0;
        try (Stream<Path> files = Files.list(SOURCE)) {
            for (Path file : files.toList()) {
                Path copy = INSTALLED.resolve(file.getFileName());
                if (!Files.exists(copy) || Files.mismatch(file, copy) >= 0) {
                    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        if (same) {
            return;
        }
        Tool.Result result = Tool.run(
                "",
                List.of(
                        "npm",
                        "--prefix",
                        INSTALLED.toString(),
                        "ci",
                        "--ignore-scripts",
                        "--omit=optional",
                        "--no-audit",
                        "--no-fund",
                        "--fetch-retries=1",
                        "--fetch-timeout=15000"));
        boolean unobtainable = result.cut()
                || result.status() != 0 && UNOBTAINABLE.matcher(result.output()).find();
        if (result.status() != 0) {
            Files.delete(lock);
        }
        Prerequisites.require(!unobtainable, "an npm registry: " + result.output());
        assertThat(result.status()).as(result.output()).isZero();
    }
}
