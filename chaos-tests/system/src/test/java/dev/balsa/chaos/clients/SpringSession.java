package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.PatternTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;
import org.springframework.session.events.AbstractSessionEvent;

/**
 * Spring Session with two instances: hashes with a TTL, an index by user, and the keyspace events that notify every
 * instance of ended sessions. Only the exposed instance enables these events, so its CONFIG SET must reach the other
 * nodes and outlast the victim.
 */
final class SpringSession extends Application {
    private final CompletableFuture<Void> configured = new CompletableFuture<>();
    private final CompletableFuture<Void> listening = new CompletableFuture<>();

    SpringSession(TestCluster cluster, NodeProcess victim) throws IOException {
        super(cluster, victim, "spared");
    }

    @Override
    void start(Instance instance) {
        instance.start(() -> run(instance));
    }

    private void run(Instance instance) {
        LettuceConnectionFactory connections = new LettuceConnectionFactory("127.0.0.1", port(instance));
        connections.start();
        RedisIndexedSessionRepository sessions = repository(connections, instance);
        RedisMessageListenerContainer listener = listener(connections, sessions, instance);
        try {
            listener.start();
            if (spared.contains(instance)) {
                listening.complete(null);
            } else {
                try (RedisConnection connection = connections.getConnection()) {
                    new ConfigureNotifyKeyspaceEventsAction().configure(connection);
                }
                configured.complete(null);
            }
            CompletableFuture.allOf(configured, listening)
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
            instance.repeat(n -> {
                try {
                    use(sessions, instance.name() + n, instance);
                } catch (DataAccessException e) {
                    instance.emit(kind(e), e);
                }
            });
        } finally {
            listener.stop();
            sessions.destroy();
            connections.destroy();
        }
    }

    private static String kind(Throwable error) {
        return NestedExceptionUtils.getMostSpecificCause(error) instanceof IOException ? "disconnected" : "error";
    }

    private static RedisIndexedSessionRepository repository(LettuceConnectionFactory connections, Instance instance) {
        RedisTemplate<String, Object> template = new RedisTemplate<>();
        template.setKeySerializer(RedisSerializer.string());
        template.setHashKeySerializer(RedisSerializer.string());
        template.setConnectionFactory(connections);
        template.afterPropertiesSet();
        RedisIndexedSessionRepository sessions = new RedisIndexedSessionRepository(template);
        sessions.setApplicationEventPublisher(event -> instance.emit(
                "received", event.getClass().getSimpleName() + " " + ((AbstractSessionEvent) event).getSessionId()));
        sessions.afterPropertiesSet();
        return sessions;
    }

    private static RedisMessageListenerContainer listener(
            LettuceConnectionFactory connections, RedisIndexedSessionRepository sessions, Instance instance) {
        RedisMessageListenerContainer listener = new RedisMessageListenerContainer();
        listener.setConnectionFactory(connections);
        listener.setMaxSubscriptionRegistrationWaitingTime(TIMEOUT.toMillis());
        listener.setErrorHandler(error -> instance.emit(kind(error), error));
        listener.addMessageListener(
                sessions,
                List.of(
                        new ChannelTopic(sessions.getSessionDeletedChannel()),
                        new ChannelTopic(sessions.getSessionExpiredChannel()),
                        new PatternTopic(sessions.getSessionCreatedChannelPrefix() + "*")));
        listener.afterPropertiesSet();
        return listener;
    }

    /** Takes one session from login to logout, and leaves another to expire. Reports the events that must follow. */
    private static <S extends Session> void use(
            FindByIndexNameSessionRepository<S> sessions, String user, Instance instance) {
        S session = sessions.createSession();
        session.setAttribute("cart", "three apples");
        session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
        sessions.save(session);
        instance.emit("caused", "SessionCreatedEvent " + session.getId());

        // Change the session ID, as every login does.
        String before = session.getId();
        S found = Objects.requireNonNull(sessions.findById(before));
        String after = found.changeSessionId();
        sessions.save(found);
        instance.emit("renamed", before);
        assertThat(sessions.findById(before)).isNull();
        assertThat(sessions.findByPrincipalName(user))
                .containsOnlyKeys(after)
                .allSatisfy((_, renamed) ->
                        assertThat(renamed.<String>getAttribute("cart")).isEqualTo("three apples"));

        sessions.deleteById(after);
        instance.emit("caused", "SessionDeletedEvent " + after);
        assertThat(sessions.findById(after)).isNull();

        S idle = sessions.createSession();
        idle.setMaxInactiveInterval(Duration.ofSeconds(1));
        sessions.save(idle);
        instance.emit("caused", "SessionExpiredEvent " + idle.getId());
    }

    @Override
    List<String> progress(Instance instance) {
        return List.of("caused", "received");
    }

    @Override
    void assertExactlyOnce() {
        Instance listener = spared.getFirst();
        List<String> caused = instances().stream()
                .flatMap(instance -> instance.events("caused").stream())
                .toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(listener.events("received")).containsAll(caused));
        List<String> received = listener.events("received");
        for (String event : caused) {
            // Lettuce repeats the PUBLISH for a new session if its connection was cut before the reply.
            long repeats = cutAfter(event.replace("SessionCreatedEvent ", "created:"));
            assertThat((long) Collections.frequency(received, event)).as(event).isLessThanOrEqualTo(1 + repeats);
        }
        // A changed ID does not end the session.
        for (Instance instance : instances()) {
            assertThat(received)
                    .doesNotContainAnyElementsOf(instance.events("renamed").stream()
                            .map(id -> "SessionDeletedEvent " + id)
                            .toList());
        }
    }
}
