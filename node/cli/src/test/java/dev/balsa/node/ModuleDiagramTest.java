package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ModuleDiagramTest {
    private static final Path ROOT = Path.of("../..");

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void the_diagram_shows_every_module_with_its_dependencies() throws IOException {
        Map<String, String> poms = new HashMap<>();
        Map<String, String> modulesByArtifact = new HashMap<>();
        for (String module : all("<module>(.*)</module>", Files.readString(ROOT.resolve("pom.xml")))) {
            String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
            poms.put(module, pom);
            modulesByArtifact.put(
                    all("<artifactId>(balsa-.*?)</artifactId>", pom).getFirst(), module);
        }
        Map<String, Set<String>> declared = new HashMap<>();
        poms.forEach((module, pom) -> declared.put(
                module,
                new TreeSet<>(all("<artifactId>(balsa-[a-z-]*)</artifactId></dependency>", pom).stream()
                        .map(artifact -> modulesByArtifact.getOrDefault(artifact, artifact))
                        .toList())));

        String page = Files.readString(ROOT.resolve("docs/architecture.md"));
        Map<String, Set<String>> drawn = new HashMap<>();
        for (String line :
                all("(?s)## Modules.*?```\n(.*?)```", page).getFirst().lines().toList()) {
            drawn.put(
                    all("^ (\\S+)", line).getFirst(),
                    new TreeSet<>(all("\\G (\\S+)", line.replaceFirst(".*►|.*", ""))));
        }
        assertThat(drawn).isEqualTo(declared);
    }
}
