// A library that gives the harness the values that the load generator expects.
#include "values.h"

// Writes the values of `count` keys one after the other.
void derive_values(char *values, size_t size, const uint64_t *keys, size_t count, uint64_t generation) {
    for (size_t i = 0; i < count; i++) derive_value(values + i * size, size, keys[i], generation);
}
