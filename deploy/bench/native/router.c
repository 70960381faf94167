// Forwards IPv4 packets between TUN devices after a fixed delay. Replaces netem on kernels that lack it.
//
//   router DELAY_MICROS FD...
//
// Each FD is an inherited, non-blocking TUN device. The n-th device receives the packets for the address x.x.x.n.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "clock.h"

enum { DEVICES_MAX = 16, PACKET_BYTES_MAX = 65535, IPV4_HEADER_BYTES = 20, DESTINATION_LAST_BYTE = 19 };

struct packet {
    struct packet *next;
    int64_t due;
    int destination;
    size_t size;
    unsigned char bytes[];
};

static struct pollfd devices[DEVICES_MAX];
static int device_count;
static int64_t delay;
// All packets have the same delay, so the order of arrival is the order of delivery.
static struct packet *first, *last;

static void enqueue(int destination, const unsigned char *bytes, size_t size) {
    struct packet *packet = malloc(sizeof *packet + size);
    if (!packet) err(1, "malloc");
    *packet = (struct packet){.due = now() + delay, .destination = destination, .size = size};
    memcpy(packet->bytes, bytes, size);
    if (first) {
        last->next = packet;
    } else {
        first = packet;
    }
    last = packet;
}

static void receive_all(int device) {
    static unsigned char bytes[PACKET_BYTES_MAX];
    ssize_t size;
    while ((size = read(device, bytes, sizeof bytes)) > 0) {
        int host = size >= IPV4_HEADER_BYTES && bytes[0] >> 4 == 4 ? bytes[DESTINATION_LAST_BYTE] : 0;
        if (host >= 1 && host <= device_count) enqueue(devices[host - 1].fd, bytes, size);
    }
    if (size < 0 && errno != EAGAIN) err(1, "read");
}

static void deliver_due(void) {
    while (first && first->due <= now()) {
        struct packet *packet = first;
        if (write(packet->destination, packet->bytes, packet->size) < 0) err(1, "write");
        first = packet->next;
        free(packet);
    }
}

int main(int argc, char **argv) {
    device_count = argc - 2;
    if (device_count < 2 || device_count > DEVICES_MAX) errx(2, "usage: router DELAY_MICROS FD...");
    delay = atoll(argv[1]) * 1000;
    for (int i = 0; i < device_count; i++) devices[i] = (struct pollfd){.fd = atoi(argv[i + 2]), .events = POLLIN};
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    // The default timer slack would add 50 microseconds to each packet.
    prctl(PR_SET_TIMERSLACK, 1);
    for (;;) {
        int64_t wait = first ? first->due - now() : SECOND;
        struct timespec timeout = to_timespec(wait > 0 ? wait : 0);
        if (ppoll(devices, device_count, &timeout, NULL) < 0 && errno != EINTR) err(1, "ppoll");
        for (int i = 0; i < device_count; i++) {
            if (devices[i].revents) receive_all(devices[i].fd);
        }
        deliver_due();
    }
}
