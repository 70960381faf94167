package dev.balsa.chaos.clients;

import static dev.balsa.chaos.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.LocalProxy;
import dev.balsa.chaos.Until;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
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
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/**
 * Spring Session, through a node and through a proxy: hashes with a TTL, an index by user, and keyspace events that
 * notify each application process of created and ended sessions. The cluster has one group, because changing a
 * session's ID renames its key, and the two names may belong to different groups, as in Redis Cluster.
 */
@Nightly
class SpringSessionTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static TestCluster cluster;
    private static LocalProxy proxy;

    private final Queue<AbstractSessionEvent> events = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void three_nodes_and_a_proxy_serve() throws IOException {
        // Events may be lost across a leader change.
        cluster = TestCluster.create(directory, 3, 1, "election-timeout-millis 3000", "spread-leaders-after-millis 0",
                "notify-keyspace-events Egx");
        cluster.startAll();
        Until.allServe(cluster);
        proxy = new LocalProxy(cluster.node(2));
    }

    @AfterAll
    static void stop() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "proxy"})
    void sessions_are_kept_found_by_user_and_end(String frontend) {
        boolean behindProxy = frontend.equals("proxy");
        NodeProcess.Ports node = cluster.node(3).ports();
        LettuceConnectionFactory connections = new LettuceConnectionFactory(new RedisStandaloneConfiguration(
                behindProxy ? "127.0.0.1" : node.host(), behindProxy ? proxy.port() : node.plain()));
        connections.afterPropertiesSet();
        connections.start();
        RedisMessageListenerContainer listener = new RedisMessageListenerContainer();
        RedisIndexedSessionRepository sessions = repository(connections);
        try {
            new ConfigureNotifyKeyspaceEventsAction().configure(connections.getConnection());
            listen(listener, connections, sessions);
            use(sessions, "user of the " + frontend);
        } finally {
            listener.stop();
            sessions.destroy();
            connections.destroy();
        }
    }

    private RedisIndexedSessionRepository repository(LettuceConnectionFactory connections) {
        RedisTemplate<String, Object> template = new RedisTemplate<>();
        template.setKeySerializer(RedisSerializer.string());
        template.setHashKeySerializer(RedisSerializer.string());
        template.setConnectionFactory(connections);
        template.afterPropertiesSet();
        RedisIndexedSessionRepository sessions = new RedisIndexedSessionRepository(template);
        sessions.setApplicationEventPublisher(new ApplicationEventPublisher() {
            @Override
            public void publishEvent(ApplicationEvent event) {
                events.add((AbstractSessionEvent) event);
            }

            @Override
            public void publishEvent(Object event) {
                throw new IllegalStateException("no event of sessions: " + event);
            }
        });
        sessions.afterPropertiesSet();
        return sessions;
    }

    private static void listen(RedisMessageListenerContainer listener, LettuceConnectionFactory connections,
            RedisIndexedSessionRepository sessions) {
        listener.setConnectionFactory(connections);
        listener.setMaxSubscriptionRegistrationWaitingTime(TIMEOUT.toMillis());
        listener.addMessageListener(sessions, List.of(new ChannelTopic(sessions.getSessionDeletedChannel()),
                new ChannelTopic(sessions.getSessionExpiredChannel())));
        listener.addMessageListener(sessions, new PatternTopic(sessions.getSessionCreatedChannelPrefix() + "*"));
        listener.afterPropertiesSet();
        listener.start();
    }

    private <S extends Session> void use(FindByIndexNameSessionRepository<S> sessions, String user) {
        S session = sessions.createSession();
        session.setAttribute("cart", "three apples");
        session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
        sessions.save(session);
        received(SessionCreatedEvent.class, session.getId());

        S found = sessions.findById(session.getId());
        assertThat(found).isNotNull();
        assertThat(found.<String>getAttribute("cart")).isEqualTo("three apples");
        assertThat(sessions.findByPrincipalName(user)).containsOnlyKeys(session.getId());

        // Change the session ID, as every login does.
        String before = found.getId();
        String after = found.changeSessionId();
        found.removeAttribute("cart");
        sessions.save(found);
        assertThat(sessions.findById(before)).isNull();
        S renamed = sessions.findById(after);
        assertThat(renamed).isNotNull();
        assertThat(renamed.<String>getAttribute("cart")).isNull();
        assertThat(sessions.findByPrincipalName(user)).containsOnlyKeys(after);

        sessions.deleteById(after);
        assertThat(sessions.findById(after)).isNull();
        assertThat(sessions.findByPrincipalName(user)).isEmpty();
        received(SessionDeletedEvent.class, after);

        S idle = sessions.createSession();
        idle.setMaxInactiveInterval(Duration.ofSeconds(1));
        idle.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
        sessions.save(idle);
        received(SessionExpiredEvent.class, idle.getId());
        assertThat(sessions.findById(idle.getId())).isNull();
        assertThat(sessions.findByPrincipalName(user)).isEmpty();
    }

    private void received(Class<? extends AbstractSessionEvent> kind, String session) {
        await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(events)
                .anyMatch(event -> kind.isInstance(event) && event.getSessionId().equals(session)));
    }
}
