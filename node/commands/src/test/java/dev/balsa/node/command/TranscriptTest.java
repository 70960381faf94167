package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays the transcripts against Balsa's engine, and against a redis-server if one is installed. */
class TranscriptTest {
    static final Path DIRECTORY = Path.of("../commands/src/test/resources/commands");

    /** 2026-01-01. Transcripts contain no times between this date and 2096. */
    private static final long NOW_MILLIS = 1_767_225_600_000L;

    /** Transcripts in which Balsa replies as Redis 7.0 does: payloads carry its RDB version. */
    private static final Set<String> AS_IN_7_0 = Set.of("dump.txt", "function-dump.txt");

    private static final Map<Reference, RedisConnection> SERVERS = new EnumMap<>(Reference.class);

    static Stream<Transcript> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.sorted().map(Transcript::new).toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void our_engine_answers_as_the_transcript_says(Transcript transcript) throws IOException {
        try (EngineServer engine = new EngineServer(NOW_MILLIS)) {
            assertThat(transcript.play(engine, false)).isEmpty();
        }
    }

    @Integration
    @ParameterizedTest
    @MethodSource("transcripts")
    void a_redis_server_answers_as_the_transcript_says(Transcript transcript) throws IOException {
        Reference reference = AS_IN_7_0.contains(transcript.toString()) ? Reference.REDIS_7_0 : Reference.REDIS_7_2;
        RedisConnection server = SERVERS.get(reference);
        if (server == null) {
            server = new RedisConnection(reference);
            SERVERS.put(reference, server);
        }
        Transcript played = transcript;
        if (Boolean.getBoolean("balsa.transcripts.rewrite")) {
            try (EngineServer engine = new EngineServer(NOW_MILLIS)) {
                transcript.rewrite(server, engine);
            }
            played = transcript.again();
        }
        assertThat(played.play(server, true)).isEmpty();
    }

    @AfterAll
    static void end() throws IOException {
        for (RedisConnection server : SERVERS.values()) {
            server.close();
        }
        SERVERS.clear();
    }
}
