package dev.balsa.proxy.metrics;

/** What every process says of itself, whether it has data or not. Immutable. */
public record Jvm(long heapUsedBytes, long heapMaxBytes) {
    public static final Metric<Jvm> UP = Metric.gauge("redis_up", "Always 1: who is down answers nothing.", _ -> 1);
    public static final Metric<Jvm> HEAP_USED = memory("jvm_heap_used").bytes(Jvm::heapUsedBytes);
    public static final Metric<Jvm> HEAP_MAX = memory("jvm_heap_max").bytes(Jvm::heapMaxBytes)
            .gauge("balsa_heap_max_bytes", "The most that the Java heap may take.");

    private static InfoName<Jvm> memory(String field) {
        return new InfoName<>("Memory", field);
    }

    public static Jvm now() {
        Runtime runtime = Runtime.getRuntime();
        return new Jvm(runtime.totalMemory() - runtime.freeMemory(), runtime.maxMemory());
    }
}
