package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.chaos.bug.PlantedBug;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** The model test of the backups fails for each of its planted bugs. */
@Nightly
class ArchiveBugsTest {
    private static final int SEEDS = 2;

    @TempDir
    private Path directory;

    static Stream<String> bugs() throws IOException {
        return PlantedBug.all(PlantedBug.Finder.ARCHIVE).stream().map(PlantedBug::name);
    }

    @Test
    void the_seeds_pass_without_a_bug() {
        assertThatCode(() -> runModel(Map.of())).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void a_planted_bug_is_found(String name) throws IOException {
        Map<String, byte[]> planted =
                PlantedBug.named(PlantedBug.Finder.ARCHIVE, name).compile();
        assertThatThrownBy(() -> runModel(planted))
                .satisfiesAnyOf(
                        failure -> assertThat(failure).isInstanceOf(AssertionError.class),
                        // The restore of a listed moment has failed. Its exceptions belong to the other class loader.
                        failure ->
                                assertThat(failure.getClass().getSimpleName()).isIn("DamagedException", "UserError"));
    }

    private void runModel(Map<String, byte[]> planted) throws ClassNotFoundException, IOException {
        Class<?> model = new BackupLoader(planted).loadClass("dev.balsa.node.backup.ArchiveModelTest");
        for (long seed = 1; seed <= SEEDS; seed++) {
            for (Method test : AnnotationSupport.findAnnotatedMethods(
                    model, ParameterizedTest.class, HierarchyTraversalMode.TOP_DOWN)) {
                ReflectionSupport.invokeMethod(
                        test, ReflectionSupport.newInstance(model), seed, Files.createTempDirectory(directory, "run"));
            }
        }
    }

    /** Defines the classes of the backups again. */
    private static final class BackupLoader extends ClassLoader {
        private final Map<String, byte[]> planted;

        BackupLoader(Map<String, byte[]> planted) {
            super(ArchiveBugsTest.class.getClassLoader());
            this.planted = planted;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.balsa.node.backup.") || findLoadedClass(name) != null) {
                return super.loadClass(name, resolve);
            }
            try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = planted.getOrDefault(name, original.readAllBytes());
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
