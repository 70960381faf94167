// A library for LD_PRELOAD that adds SYNC_DELAY_MICROS to every fsync and fdatasync, to simulate a network disk.
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static struct timespec delay;

__attribute__((constructor)) static void read_delay(void) {
    const char *text = getenv("SYNC_DELAY_MICROS");
    long micros = text ? atol(text) : 0;
    delay = (struct timespec){micros / 1000000, micros % 1000000 * 1000};
}

static int delayed(long call, int fd) {
    struct timespec left = delay;
    while ((left.tv_sec || left.tv_nsec) && clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) {
    }
    return syscall(call, fd);
}

int fsync(int fd) {
    return delayed(SYS_fsync, fd);
}

int fdatasync(int fd) {
    return delayed(SYS_fdatasync, fd);
}
