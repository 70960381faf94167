// Monotonic time in nanoseconds.
#pragma once
#include <stdint.h>
#include <time.h>

#define SECOND INT64_C(1000000000)

static inline int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static inline struct timespec to_timespec(int64_t nanos) {
    return (struct timespec){nanos / SECOND, nanos % SECOND};
}
