package io.patchbay.metrics;

import io.patchbay.api.metrics.MetricSource;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.OptionalDouble;

import javax.management.JMException;
import javax.management.ObjectName;

/** Provides JVM and process metrics. */
final class JvmMetrics implements MetricSource {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    @Override
    public void collect(Sink sink) {
        collectMemory(sink);
        collectThreads(sink);
        collectGc(sink);
        collectProcess(sink);
        sink.gauge(
                "jvm_info",
                "JVM version and vendor; always 1",
                1,
                "version",
                Runtime.version().toString(),
                "vendor",
                System.getProperty("java.vendor", "unknown"));
    }

    private static void collectMemory(Sink sink) {
        var memory = ManagementFactory.getMemoryMXBean();
        collectMemory(sink, "heap", memory.getHeapMemoryUsage());
        collectMemory(sink, "nonheap", memory.getNonHeapMemoryUsage());
        for (var pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            sink.gauge(
                    "jvm_buffer_pool_used_bytes",
                    "Memory used by off-heap buffers",
                    (double) pool.getMemoryUsed(),
                    "pool",
                    pool.getName());
        }
    }

    private static void collectMemory(Sink sink, String area, MemoryUsage usage) {
        sink.gauge(
                "jvm_memory_used_bytes", "Memory in use", (double) usage.getUsed(), "area", area);
        sink.gauge(
                "jvm_memory_committed_bytes",
                "Memory committed by the JVM",
                (double) usage.getCommitted(),
                "area",
                area);
        sink.gauge(
                "jvm_memory_max_bytes",
                "Maximum memory, or -1 if unlimited",
                (double) usage.getMax(),
                "area",
                area);
    }

    private static void collectThreads(Sink sink) {
        var threads = ManagementFactory.getThreadMXBean();
        sink.gauge("jvm_threads_current", "Platform threads", threads.getThreadCount());
        sink.gauge("jvm_threads_daemon", "Daemon threads", threads.getDaemonThreadCount());
        sink.gauge("jvm_threads_peak", "Peak number of threads", threads.getPeakThreadCount());
        sink.gauge(
                "jvm_classes_loaded",
                "Classes currently loaded",
                ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
    }

    private static void collectGc(Sink sink) {
        for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
            sink.counter(
                    "jvm_gc_collections_total",
                    "Garbage collections",
                    (double) Math.max(0, gc.getCollectionCount()),
                    "gc",
                    gc.getName());
            sink.counter(
                    "jvm_gc_seconds_total",
                    "Time spent in garbage collections",
                    Math.max(0, gc.getCollectionTime()) / MILLIS_PER_SECOND,
                    "gc",
                    gc.getName());
        }
    }

    private static void collectProcess(Sink sink) {
        osAttribute("ProcessCpuTime")
                .ifPresent(
                        cpu ->
                                sink.counter(
                                        "process_cpu_seconds_total",
                                        "User and system CPU time",
                                        Math.max(0, cpu) / NANOS_PER_SECOND));
        osAttribute("OpenFileDescriptorCount")
                .ifPresent(open -> sink.gauge("process_open_fds", "Open file descriptors", open));
        osAttribute("MaxFileDescriptorCount")
                .ifPresent(
                        max ->
                                sink.gauge(
                                        "process_max_fds",
                                        "Maximum number of file descriptors",
                                        max));
        sink.gauge(
                "process_start_time_seconds",
                "Process start time, in seconds since the Unix epoch",
                ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND);
    }

    /**
     * Reads an MXBean attribute by name, because not every framework exports {@code
     * com.sun.management}.
     */
    private static OptionalDouble osAttribute(String attribute) {
        try {
            Object value =
                    ManagementFactory.getPlatformMBeanServer()
                            .getAttribute(
                                    new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME),
                                    attribute);
            return value instanceof Number number
                    ? OptionalDouble.of(number.doubleValue())
                    : OptionalDouble.empty();
        } catch (JMException unsupported) {
            return OptionalDouble.empty();
        }
    }
}
