package io.patchbay.metrics;

import io.patchbay.api.bridge.Sink;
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
        String[] labels = {
            "version",
            Runtime.version().toString(),
            "vendor",
            System.getProperty("java.vendor", "unknown")
        };
        sink.gauge("jvm_info", "JVM version and vendor; always 1", 1, labels);
    }

    private static void collectMemory(Sink sink) {
        var memory = ManagementFactory.getMemoryMXBean();
        collectMemory(sink, memory.getHeapMemoryUsage(), "heap");
        collectMemory(sink, memory.getNonHeapMemoryUsage(), "nonheap");
        for (var pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            sink.gauge(
                    "jvm_buffer_pool_used_bytes",
                    "Memory used by off-heap buffers",
                    (double) pool.getMemoryUsed(),
                    "pool",
                    pool.getName());
        }
    }

    private static void collectMemory(Sink sink, MemoryUsage usage, String area) {
        String[] labels = {"area", area};
        double committed = (double) usage.getCommitted();
        double max = (double) usage.getMax();
        sink.gauge("jvm_memory_used_bytes", "Memory in use", (double) usage.getUsed(), labels);
        sink.gauge("jvm_memory_committed_bytes", "Memory committed by the JVM", committed, labels);
        sink.gauge("jvm_memory_max_bytes", "Maximum memory, or -1 if unlimited", max, labels);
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
            String[] labels = {"gc", gc.getName()};
            double count = (double) Math.max(0, gc.getCollectionCount());
            double seconds = Math.max(0, gc.getCollectionTime()) / MILLIS_PER_SECOND;
            sink.counter("jvm_gc_collections_total", "Garbage collections", count, labels);
            sink.counter(
                    "jvm_gc_seconds_total", "Time spent in garbage collections", seconds, labels);
        }
    }

    private static void collectProcess(Sink sink) {
        OptionalDouble cpuNanos = osAttribute("ProcessCpuTime");
        if (cpuNanos.isPresent()) {
            double seconds = Math.max(0, cpuNanos.getAsDouble()) / NANOS_PER_SECOND;
            sink.counter("process_cpu_seconds_total", "User and system CPU time", seconds);
        }
        osAttribute("OpenFileDescriptorCount")
                .ifPresent(count -> sink.gauge("process_open_fds", "Open file descriptors", count));
        osAttribute("MaxFileDescriptorCount")
                .ifPresent(
                        count ->
                                sink.gauge(
                                        "process_max_fds",
                                        "Maximum number of file descriptors",
                                        count));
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
            var name = new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME);
            Object value = ManagementFactory.getPlatformMBeanServer().getAttribute(name, attribute);
            return value instanceof Number number
                    ? OptionalDouble.of(number.doubleValue())
                    : OptionalDouble.empty();
        } catch (JMException unsupported) {
            return OptionalDouble.empty();
        }
    }
}
