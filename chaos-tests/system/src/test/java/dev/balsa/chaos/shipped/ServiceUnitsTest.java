package dev.balsa.chaos.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceUnitsTest {
    @Test
    void an_instance_differs_from_the_service_only_in_its_name() throws IOException {
        assertThat(settings("balsa@.service"))
                .map(line -> line.replace("%i.conf", "balsa.conf").replaceAll("-%i| \\(%i\\)", ""))
                .containsExactlyElementsOf(settings("balsa.service"));
    }

    private static List<String> settings(String unit) throws IOException {
        return Files.readAllLines(Path.of("../../deploy/package", unit)).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }
}
