// Incompressible values that can be derived again from the number of their key and a generation.
#pragma once
#include <stdint.h>
#include <string.h>

// SplitMix64.
static inline uint64_t next_bits(uint64_t *state) {
    uint64_t bits = *state += 0x9e3779b97f4a7c15;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
    return bits ^ bits >> 31;
}

// The first eight bytes differ for all keys below 2^56 and generations below 256.
static inline void derive_value(char *value, size_t size, uint64_t key, uint64_t generation) {
    uint64_t seed = key << 8 | generation, state = next_bits(&seed), bits;
    for (; size >= sizeof bits; value += sizeof bits, size -= sizeof bits) {
        bits = next_bits(&state);
        memcpy(value, &bits, sizeof bits);
    }
    bits = next_bits(&state);
    memcpy(value, &bits, size);
}
