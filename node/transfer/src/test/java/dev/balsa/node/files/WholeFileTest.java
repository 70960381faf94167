package dev.balsa.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WholeFileTest {
    @Test
    void a_draft_is_synced_before_it_takes_the_place_of_a_file(@TempDir Path directory) throws IOException {
        Path draft = Files.writeString(directory.resolve("draft"), "content");
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            WholeFile.putInPlace(draft, directory.resolve("file"));
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> event.getString("path"))
                        .filter(path -> path != null && Path.of(path).startsWith(directory)))
                .containsExactly(draft.toString(), directory.toString());
        assertThat(directory.resolve("file")).hasContent("content");
    }
}
