package dev.balsa.proxy.metrics;

/** The JVM metrics that both nodes and proxies report. Immutable. */
public record Jvm(long heapUsedBytes, long heapMaxBytes) {
    public static final Metric<Jvm> UP =
            Metric.gauge("redis_up", "Always 1 while the process answers scrapes.", _ -> 1);
    public static final Metric<Jvm> HEAP_USED = memory("jvm_heap_used").bytes(Jvm::heapUsedBytes);
    public static final Metric<Jvm> HEAP_MAX = memory("jvm_heap_max")
            .bytes(Jvm::heapMaxBytes)
            .gauge("balsa_heap_max_bytes", "Maximum size of the Java heap, in bytes.");

    private static InfoName<Jvm> memory(String field) {
        return new InfoName<>("Memory", field);
    }

    public static Jvm now() {
        Runtime runtime = Runtime.getRuntime();
        return new Jvm(runtime.totalMemory() - runtime.freeMemory(), runtime.maxMemory());
    }
}
