package dev.balsa.proxy.frontend;

import dev.balsa.proto.resp.RespLimits;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.backend.ExtraWait;
import dev.balsa.proxy.backend.RouteLimits;
import dev.balsa.proxy.config.Settings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The frontend's settings, which {@code CONFIG SET} changes at runtime. Thread-safe: every value is volatile and
 * independent. Limits on requests apply to connections opened after a change; all other settings apply immediately.
 */
public final class FrontendSettings implements RouteLimits {
    public static final int DATABASES_MAX = 16_384;

    private final UserLimits userLimits = new UserLimits();
    private volatile String certificateUserField = "off";

    private volatile String requirepass = "";
    private volatile Consumer<String> requirepassListener = _ -> {};
    private volatile String aclFile = "";
    private volatile List<String> sentinelNames = List.of("mymaster");
    private volatile int databases = 16;
    private volatile int maxclients = 10_000;
    private volatile int timeoutSeconds;
    private volatile long clientsMaxBytes;
    private volatile int tcpBacklog = 511;
    private volatile int keepaliveSeconds = 300;
    private volatile long busyPollNanos;
    private volatile boolean protectedMode;
    private volatile int unansweredMax = 4096;
    private volatile long outputHardLimitBytes;
    private volatile long outputSoftLimitBytes;
    private volatile int outputSoftSeconds;
    private volatile OutputLimit messagesLimit = new OutputLimit(32L << 20, 8L << 20, 60);
    private volatile int subscriptionsMax = 100_000;
    private volatile long trackedKeysMax = 1_000_000;
    private volatile LongConsumer trackedKeysListener = _ -> {};
    private volatile long routeTimeoutMillis = 5_000;
    private volatile long busyWaitMillis = 1_000;
    private volatile RespLimits requestLimits = RespLimits.DEFAULT;
    private volatile DebugAccess debugAccess = DebugAccess.NO;
    private volatile long resumeWritesMillis;
    private volatile ExtraWait extraWait = new ExtraWait();
    private volatile boolean spansGroups;
    private volatile boolean splitsNothing;
    private volatile int crossGroupMaxBytes = 64 << 20;

    /**
     * The amount of unread output at which a client is disconnected.
     *
     * @param hardBytes disconnects immediately; 0 for no limit
     * @param softBytes disconnects if exceeded for {@code softSeconds}; 0 for no limit
     */
    public record OutputLimit(long hardBytes, long softBytes, int softSeconds) {}

    /** The clients that may use DEBUG ({@code enable-debug-command}): none, local ones or all. */
    public enum DebugAccess {
        NO,
        LOCAL,
        YES
    }

    /** The default user's password in the configuration at the start; empty if none is required. */
    public String requirepass() {
        return requirepass;
    }

    public FrontendSettings requirepass(String password) {
        requirepass = password;
        requirepassListener.accept(password);
        return this;
    }

    /** Sets the listener for password changes and calls it immediately with the current password. */
    void onRequirepass(Consumer<String> listener) {
        requirepassListener = listener;
        listener.accept(requirepass);
    }

    /** The longest interval between the requests of a single client for which its loop polls; 0 for none. */
    public long busyPollNanos() {
        return busyPollNanos;
    }

    /** The file that ACL LOAD and ACL SAVE use; empty if there is none. */
    public String aclFile() {
        return aclFile;
    }

    public FrontendSettings aclFile(String file) {
        aclFile = file;
        return this;
    }

    /** The master names that Sentinel clients may ask for. */
    public List<String> sentinelNames() {
        return sentinelNames;
    }

    /** Number of databases that SELECT allows. */
    @Override
    public int databases() {
        return databases;
    }

    public FrontendSettings databases(int count) {
        databases = count;
        return this;
    }

    /** The maximum number of client connections of the process. */
    public int maxclients() {
        return maxclients;
    }

    public FrontendSettings maxclients(int count) {
        maxclients = count;
        return this;
    }

    /**
     * The limit on the total memory of client connections ({@code maxmemory-clients}), above which the largest are
     * closed; 0 for no limit.
     */
    public long clientsMaxBytes() {
        return clientsMaxBytes;
    }

    public FrontendSettings clientsMaxBytes(long bytes) {
        clientsMaxBytes = bytes;
        return this;
    }

    /** An idle connection is closed after this many seconds; 0: never. */
    public int timeoutSeconds() {
        return timeoutSeconds;
    }

    public FrontendSettings timeoutSeconds(int seconds) {
        timeoutSeconds = seconds;
        return this;
    }

    /** The length of the accept queue; applies to ports opened afterwards. */
    public int tcpBacklog() {
        return tcpBacklog;
    }

    public FrontendSettings tcpBacklog(int connections) {
        tcpBacklog = connections;
        return this;
    }

    /** The idle time before TCP keepalive probes are sent, for new connections; 0 disables them. */
    public int keepaliveSeconds() {
        return keepaliveSeconds;
    }

    public FrontendSettings keepaliveSeconds(int seconds) {
        keepaliveSeconds = seconds;
        return this;
    }

    /** True if only local clients may connect while the default user has no password. */
    public boolean protectedMode() {
        return protectedMode;
    }

    public FrontendSettings protectedMode(boolean on) {
        protectedMode = on;
        return this;
    }

    /** Applies {@code settings} now and after every CONFIG SET. */
    public void follow(Settings settings) {
        sentinelNames = List.of(settings.value("sentinel-master-names").split(" ", -1));
        settings.follow("protected-mode", value -> protectedMode = value.equals("yes"));
        settings.follow("cross-group-commands", value -> spansGroups = value.equals("yes"));
        settings.follow("write-recovery-timeout-millis", value -> resumeWritesMillis(Long.parseLong(value)));
        settings.follow("cross-group-atomicity", value -> splitsNothing = value.equals("atomic"));
        // A value is copied several times in transit.
        settings.follow(
                "cross-group-max-bytes",
                value -> crossGroupMaxBytes = (int)
                        Math.min(Long.parseLong(value), Runtime.getRuntime().maxMemory() / 32));
        settings.follow(
                "busy-poll-micros", value -> busyPollNanos = TimeUnit.MICROSECONDS.toNanos(Long.parseLong(value)));
        settings.follow("tls-auth-clients-user", value -> certificateUserField = value);
        settings.follow("tcp-keepalive", value -> keepaliveSeconds = Integer.parseInt(value));
    }

    /** The value of {@code tls-auth-clients-user}. */
    public String certificateUserField() {
        return certificateUserField;
    }

    public UserLimits userLimits() {
        return userLimits;
    }

    /** The maximum number of unanswered requests per connection, at which reading pauses. */
    public int unansweredMax() {
        return unansweredMax;
    }

    public FrontendSettings unansweredMax(int requests) {
        unansweredMax = requests;
        return this;
    }

    /** A client with more bytes of unread replies is disconnected; 0: no limit. */
    public long outputHardLimitBytes() {
        return outputHardLimitBytes;
    }

    /** A client with more bytes of unread replies for {@link #outputSoftSeconds} is disconnected; 0: no limit. */
    public long outputSoftLimitBytes() {
        return outputSoftLimitBytes;
    }

    /** {@code client-output-buffer-limit pubsub}: the limit for subscribers. */
    public OutputLimit messagesLimit() {
        return messagesLimit;
    }

    public FrontendSettings messagesLimit(OutputLimit limit) {
        messagesLimit = limit;
        return this;
    }

    /** Sets the listener for {@code tracking-table-max-keys} (0: no limit). */
    void onTrackedKeys(LongConsumer listener) {
        trackedKeysListener = listener;
        listener.accept(trackedKeysMax);
    }

    public FrontendSettings trackedKeysMax(long count) {
        trackedKeysMax = count;
        trackedKeysListener.accept(count);
        return this;
    }

    /** The maximum number of channels and patterns that one client may subscribe to. */
    public int subscriptionsMax() {
        return subscriptionsMax;
    }

    public FrontendSettings subscriptionsMax(int count) {
        subscriptionsMax = count;
        return this;
    }

    /** True if a client with too much unread output is disconnected; otherwise it is paused. */
    public boolean outputLimited() {
        return outputHardLimitBytes > 0 || outputSoftLimitBytes > 0;
    }

    public int outputSoftSeconds() {
        return outputSoftSeconds;
    }

    /** {@code client-output-buffer-limit normal}. */
    public FrontendSettings outputLimit(long hardBytes, long softBytes, int softSeconds) {
        outputHardLimitBytes = hardBytes;
        outputSoftLimitBytes = softBytes;
        outputSoftSeconds = softSeconds;
        return this;
    }

    @Override
    public long routeTimeoutMillis() {
        return extraWait.extend(routeTimeoutMillis);
    }

    void extendWaitsBy(ExtraWait ofCluster) {
        extraWait = ofCluster;
    }

    public FrontendSettings resumeWritesMillis(long millis) {
        resumeWritesMillis = millis;
        return this;
    }

    public FrontendSettings routeTimeoutMillis(long millis) {
        routeTimeoutMillis = millis;
        return this;
    }

    @Override
    public long busyWaitMillis() {
        return busyWaitMillis;
    }

    public FrontendSettings busyWaitMillis(long millis) {
        busyWaitMillis = millis;
        return this;
    }

    @Override
    public boolean spansGroups() {
        return spansGroups;
    }

    @Override
    public long resumeWritesMillis() {
        return extraWait.extend(resumeWritesMillis);
    }

    @Override
    public boolean splitsNothing() {
        return splitsNothing;
    }

    @Override
    public int crossGroupMaxBytes() {
        return crossGroupMaxBytes;
    }

    public DebugAccess debugAccess() {
        return debugAccess;
    }

    public FrontendSettings debugAccess(DebugAccess access) {
        debugAccess = access;
        return this;
    }

    /** The limits on a request ({@code proto-max-bulk-len}, {@code client-query-buffer-limit}). */
    public RespLimits requestLimits() {
        return requestLimits;
    }

    public FrontendSettings requestLimits(RespLimits limits) {
        requestLimits = limits;
        return this;
    }
}
