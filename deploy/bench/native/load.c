// A load generator for GET and SET that uses little CPU time. Prints throughput and latency percentiles as JSON.
//
//   load host=ADDRESS port=N clients=N seconds=X rate=N tick-micros=N read-share=X zipfian=0|1 waitaof=0|1
//        first-key=N keys=N value-bytes=N generation=N pipeline=N seed=N
//
// Each connection has at most one request in flight. With rate=0 the loop is closed: a reply triggers the next request.
// Otherwise it is open: requests are scheduled at fixed intervals and wait for an idle connection, and their latency
// counts from the scheduled time, which avoids coordinated omission. With tick-micros above 0, the requests of each tick
// are scheduled together at its end. The ticks of all generators on a machine coincide.
//
// All keys must exist. In generation 0, their values are value-bytes times 'x'. Later generations have the values of
// values.h and are only read; a request is then a pipeline of GETs. An unexpected reply or a lost connection ends the
// program with status 1.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <math.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "clock.h"
#include "values.h"

#define KEY_PREFIX "$16\r\nkey:"
#define KEY KEY_PREFIX "000000000000\r\n"
// After its last scheduled request, an open loop has this much time to send its backlog.
#define BACKLOG_TIME SECOND

enum { KEY_DIGITS = 12, EVENTS_MAX = 256, REPLY_TIMEOUT_MILLIS = 20000 };

struct latencies {
    int64_t *nanos;
    size_t count, capacity;
};

struct command {
    char *request;
    char *reply;  // The expected reply; '?' matches any byte, except in derived values.
    size_t request_size, reply_size;
    struct command *next;         // Sent after the reply, and included in the latency.
    struct latencies *latencies;  // NULL if the command is not measured.
};

struct connection {
    int fd;
    struct command *command;  // NULL while the connection is idle.
    int64_t start;
    size_t received;
    struct command pipeline;  // The GETs of derived values. Each connection expects other replies.
};

static struct {
    const char *host;
    int port, clients, value_bytes, generation, pipeline, tick_micros;
    double seconds, rate, read_share;
    bool zipfian, waitaof;
    uint64_t first_key, keys;
} options;

static struct command get, set, waitaof, ping;
static struct latencies reads, writes;
// The measured interval, and the commands completed within it. Late replies count only towards the latencies.
static int64_t start_time, end_time, completed;
static uint64_t random_state;
static int poller;
// The idle connections, as a circular queue, so that an open loop uses all connections.
static struct connection **idle;
static int idle_first, idle_count;

static void *checked(void *memory) {
    if (!memory) err(1, "cannot allocate memory");
    return memory;
}

// Keys

static uint64_t random_bits(void) {
    return next_bits(&random_state);
}

static double random_fraction(void) {
    return (random_bits() >> 11) * 0x1p-53;
}

// The method of Gray et al., "Quickly Generating Billion-Record Synthetic Databases", with the constants of YCSB's
// scrambled Zipfian generator: ranks are drawn from ten billion items, whatever the number of keys.
static uint64_t zipfian_rank(void) {
    const double items = 1e10, theta = 0.99, zeta = 26.46902820178302, zeta_of_two = 1 + pow(0.5, theta);
    const double eta = (1 - pow(2 / items, 1 - theta)) / (1 - zeta_of_two / zeta);
    double fraction = random_fraction();
    if (fraction * zeta < 1) return 0;
    if (fraction * zeta < zeta_of_two) return 1;
    return items * pow(eta * fraction - eta + 1, 1 / (1 - theta));
}

// FNV-1a, which spreads the popular ranks over the keys.
static uint64_t scramble(uint64_t rank) {
    uint64_t hash = 0xcbf29ce484222325;
    for (int i = 0; i < 8; i++, rank >>= 8) hash = (hash ^ (rank & 0xff)) * 0x100000001b3;
    return hash;
}

static uint64_t next_key(void) {
    return options.first_key + (options.zipfian ? scramble(zipfian_rank()) : random_bits()) % options.keys;
}

// Commands

static struct command define(const char *request, char *reply, struct latencies *latencies) {
    return (struct command){checked(strdup(request)), reply, strlen(request), strlen(reply), NULL, latencies};
}

static void define_commands(void) {
    char *bytes = memset(checked(calloc(options.value_bytes + 1, 1)), 'x', options.value_bytes);
    char *value, *set_request;
    if (asprintf(&value, "$%d\r\n%s\r\n", options.value_bytes, bytes) < 0
        || asprintf(&set_request, "*3\r\n$3\r\nSET\r\n" KEY "%s", value) < 0) {
        err(1, "cannot allocate memory");
    }
    get = define("*2\r\n$3\r\nGET\r\n" KEY, value, &reads);
    set = define(set_request, "+OK\r\n", &writes);
    waitaof = define("*4\r\n$7\r\nWAITAOF\r\n$1\r\n0\r\n$1\r\n1\r\n$1\r\n0\r\n", "*2\r\n:?\r\n:?\r\n", &writes);
    ping = define("*1\r\n$4\r\nPING\r\n", "+PONG\r\n", NULL);
    // WAITAOF is not pipelined with SET, because Redis and Valkey then take about a second to reply.
    set.next = options.waitaof ? &waitaof : NULL;
    free(bytes);
    free(set_request);
}

static char *repeat(const char *bytes, size_t size, int count) {
    char *copies = checked(calloc(size * count + 1, 1));
    for (int i = 0; i < count; i++) memcpy(copies + i * size, bytes, size);
    return copies;
}

static struct command define_pipeline(void) {
    int count = options.pipeline;
    return (struct command){repeat(get.request, get.request_size, count), repeat(get.reply, get.reply_size, count),
                            get.request_size * count, get.reply_size * count, NULL, &reads};
}

static char *key_digits(char *request) {
    return strstr(request, KEY_PREFIX) + strlen(KEY_PREFIX);
}

static void write_key(char *request, uint64_t key) {
    char *digits = key_digits(request);
    for (int i = KEY_DIGITS - 1; i >= 0; i--, key /= 10) digits[i] = '0' + key % 10;
}

static struct command *next_command(void) {
    struct command *command = random_fraction() < options.read_share ? &get : &set;
    write_key(command->request, next_key());
    return command;
}

static struct command *next_pipeline(struct command *pipeline) {
    for (int i = 0; i < options.pipeline; i++) {
        uint64_t key = next_key();
        char *value_end = pipeline->reply + (i + 1) * get.reply_size - strlen("\r\n");
        write_key(pipeline->request + i * get.request_size, key);
        derive_value(value_end - options.value_bytes, options.value_bytes, key, options.generation);
    }
    return pipeline;
}

static void record(struct latencies *latencies, int64_t nanos) {
    if (latencies->count == latencies->capacity) {
        latencies->capacity = 2 * latencies->capacity + 4096;
        latencies->nanos = checked(reallocarray(latencies->nanos, latencies->capacity, sizeof nanos));
    }
    latencies->nanos[latencies->count++] = nanos;
}

// Connections

static void release(struct connection *connection) {
    connection->command = NULL;
    idle[(idle_first + idle_count++) % options.clients] = connection;
}

static struct connection *acquire(void) {
    struct connection *connection = idle[idle_first];
    idle_first = (idle_first + 1) % options.clients;
    idle_count--;
    return connection;
}

static void watch(int fd, uint32_t events, struct connection *connection) {
    struct epoll_event event = {.events = events, .data.ptr = connection};
    if (epoll_ctl(poller, EPOLL_CTL_ADD, fd, &event)) err(1, "epoll_ctl");
}

// The socket is blocking. With one request in flight, the server always reads what is being sent.
static void send_command(struct connection *connection, struct command *command) {
    connection->command = command;
    connection->received = 0;
    for (size_t sent = 0; sent < command->request_size;) {
        ssize_t size = send(connection->fd, command->request + sent, command->request_size - sent, MSG_NOSIGNAL);
        if (size < 0) err(1, "connection lost");
        sent += size;
    }
}

static void connect_all(void) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(options.port)};
    if (inet_pton(AF_INET, options.host, &address.sin_addr) != 1) errx(2, "%s is not an IPv4 address", options.host);
    struct connection *connections = checked(calloc(options.clients, sizeof *connections));
    idle = checked(calloc(options.clients, sizeof *idle));
    for (int i = 0; i < options.clients; i++) {
        int fd = connections[i].fd = socket(AF_INET, SOCK_STREAM, 0);
        if (fd < 0 || setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int))
            || connect(fd, (struct sockaddr *) &address, sizeof address)) {
            err(1, "cannot connect to %s:%d", options.host, options.port);
        }
        watch(fd, EPOLLIN, &connections[i]);
        if (options.generation > 0) connections[i].pipeline = define_pipeline();
        // The PING keeps the server's work for a new connection out of the measurement.
        send_command(&connections[i], &ping);
    }
}

static void send_request(int64_t start) {
    struct connection *connection = acquire();
    connection->start = start;
    send_command(connection, options.generation > 0 ? next_pipeline(&connection->pipeline) : next_command());
}

static bool is_expected(const struct connection *connection, const char *bytes, size_t size) {
    const struct command *command = connection->command;
    if (!command || connection->received + size > command->reply_size) return false;
    const char *expected = command->reply + connection->received;
    for (size_t i = 0; i < size; i++) {
        if (bytes[i] != expected[i] && expected[i] != '?') return false;
    }
    return true;
}

// Names the key and the error reply, if there is one, because derived values are not printable.
static void check_pipeline(const struct connection *connection, const char *bytes, size_t size) {
    const struct command *pipeline = &connection->pipeline;
    const char *expected = pipeline->reply + connection->received;
    if (connection->received + size > pipeline->reply_size) errx(1, "the replies to GET are too long");
    if (memcmp(bytes, expected, size) == 0) return;
    size_t same = 0;
    while (bytes[same] == expected[same]) same++;
    size_t position = connection->received + same;
    const char *digits = key_digits(pipeline->request + position / get.reply_size * get.request_size);
    const char *end = position % get.reply_size == 0 ? memchr(bytes + same, '\r', size - same) : NULL;
    if (end) errx(1, "unexpected reply for key:%.*s: %.*s", KEY_DIGITS, digits, (int) (end - bytes - same), bytes + same);
    errx(1, "the value of key:%.*s is wrong or missing", KEY_DIGITS, digits);
}

static void complete(struct connection *connection) {
    const struct command *command = connection->command;
    if (command->next) {
        send_command(connection, command->next);
        return;
    }
    if (command->latencies) {
        int64_t time = now();
        record(command->latencies, time - connection->start);
        if (time <= end_time) completed += options.pipeline;
    }
    release(connection);
}

static void receive(struct connection *connection) {
    static char bytes[65536];
    ssize_t size = recv(connection->fd, bytes, sizeof bytes, 0);
    if (size < 0) err(1, "connection lost");
    if (size == 0) errx(1, "the server closed a connection");
    if (connection->command == &connection->pipeline) {
        check_pipeline(connection, bytes, size);
    } else if (!is_expected(connection, bytes, size)) {
        errx(1, "unexpected reply: %.*s", size < 300 ? (int) size : 300, bytes);
    }
    connection->received += size;
    if (connection->received == connection->command->reply_size) complete(connection);
}

// Waits for replies or for the timer. In a closed loop, each reply triggers the next request.
static void process_events(void) {
    struct epoll_event events[EVENTS_MAX];
    int count = epoll_wait(poller, events, EVENTS_MAX, REPLY_TIMEOUT_MILLIS);
    if (count < 0 && errno != EINTR) err(1, "epoll_wait");
    if (count == 0) errx(1, "no reply within %d ms", REPLY_TIMEOUT_MILLIS);
    for (int i = 0; i < count; i++) {
        if (events[i].data.ptr) receive(events[i].data.ptr);
        if (options.rate == 0 && idle_count > 0 && now() < end_time) send_request(now());
    }
}

static void await_replies(void) {
    while (idle_count < options.clients) process_events();
}

// Loops

static void run_closed_loop(void) {
    while (idle_count > 0) send_request(now());
    await_replies();
}

static int64_t scheduled_time(int64_t request) {
    int64_t time = start_time + (int64_t) (request / options.rate * SECOND), tick = options.tick_micros * (SECOND / 1000000);
    return tick == 0 ? time : time - time % tick + tick;
}

// Returns the number of requests that could not be sent in time. Their latency is recorded as the time they waited.
static int64_t run_open_loop(void) {
    int64_t total = ceil(options.seconds * options.rate), sent = 0;
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    if (timer < 0) err(1, "timerfd_create");
    watch(timer, EPOLLIN | EPOLLET, NULL);
    while (sent < total && now() < end_time + BACKLOG_TIME) {
        int64_t due = scheduled_time(sent);
        if (idle_count == 0) {
            process_events();
        } else if (due <= now()) {
            send_request(due);
            sent++;
        } else {
            struct itimerspec setting = {.it_value = to_timespec(due)};
            if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL)) err(1, "timerfd_settime");
            process_events();
        }
    }
    await_replies();
    for (int64_t i = sent; i < total; i++) record(next_command()->latencies, now() - scheduled_time(i));
    return total - sent;
}

// Results

static int compare_latencies(const void *left, const void *right) {
    int64_t a = *(const int64_t *) left, b = *(const int64_t *) right;
    return (a > b) - (a < b);
}

static double percentile_millis(const struct latencies *sorted, size_t per_mille) {
    return sorted->nanos[(sorted->count * per_mille + 999) / 1000 - 1] / 1e6;
}

static void print_latencies(const char *name, struct latencies *latencies) {
    printf(", \"%ss\": %zu", name, latencies->count);
    if (latencies->count == 0) return;
    qsort(latencies->nanos, latencies->count, sizeof *latencies->nanos, compare_latencies);
    printf(", \"%s_p50_millis\": %.4f", name, percentile_millis(latencies, 500));
    printf(", \"%s_p99_millis\": %.4f", name, percentile_millis(latencies, 990));
    printf(", \"%s_p999_millis\": %.4f", name, percentile_millis(latencies, 999));
    printf(", \"%s_max_millis\": %.4f", name, percentile_millis(latencies, 1000));
}

// Options

static const char *option(char **arguments, const char *name) {
    size_t length = strlen(name);
    for (; *arguments; arguments++) {
        if (strncmp(*arguments, name, length) == 0 && (*arguments)[length] == '=') return *arguments + length + 1;
    }
    errx(2, "the argument %s=... is missing", name);
}

static double number(char **arguments, const char *name, double min, double max) {
    const char *text = option(arguments, name);
    char *end;
    double value = strtod(text, &end);
    if (end == text || *end || !(value >= min && value <= max)) errx(2, "%s must be from %g to %g", name, min, max);
    return value;
}

static void parse_options(char **arguments) {
    options.host = option(arguments, "host");
    options.port = number(arguments, "port", 1, 65535);
    options.clients = number(arguments, "clients", 1, 1e5);
    options.seconds = number(arguments, "seconds", 1e-3, 1e5);
    options.rate = floor(number(arguments, "rate", 0, 1e7));
    options.tick_micros = number(arguments, "tick-micros", 0, 1e6);
    options.read_share = number(arguments, "read-share", 0, 1);
    options.zipfian = number(arguments, "zipfian", 0, 1);
    options.waitaof = number(arguments, "waitaof", 0, 1);
    options.first_key = number(arguments, "first-key", 0, 1e12);
    options.keys = number(arguments, "keys", 1, 1e12);
    options.value_bytes = number(arguments, "value-bytes", 0, 1e8);
    options.generation = number(arguments, "generation", 0, options.read_share == 1 ? 255 : 0);
    options.pipeline = number(arguments, "pipeline", 1, options.generation > 0 ? 1000 : 1);
    random_state = number(arguments, "seed", 0, 1e15);
}

int main(int argc, char **argv) {
    (void) argc;
    parse_options(argv + 1);
    define_commands();
    if ((poller = epoll_create1(0)) < 0) err(1, "epoll_create1");
    connect_all();
    await_replies();

    start_time = now();
    end_time = start_time + (int64_t) (options.seconds * SECOND);
    long long unsent = 0;
    if (options.rate > 0) {
        unsent = run_open_loop();
    } else {
        run_closed_loop();
    }

    printf("{\"per_second\": %.1f, \"commands\": %lld, \"unsent\": %lld",
           completed / options.seconds, ((long long) (reads.count + writes.count) - unsent) * options.pipeline, unsent);
    print_latencies("read", &reads);
    print_latencies("write", &writes);
    puts("}");
}
