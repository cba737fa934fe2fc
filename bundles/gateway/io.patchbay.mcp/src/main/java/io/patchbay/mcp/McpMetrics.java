package io.patchbay.mcp;

import io.patchbay.api.metrics.MetricSource;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of one endpoint. Thread-safe. */
final class McpMetrics implements MetricSource {
    final LongAdder sessions = new LongAdder();
    final LongAdder requests = new LongAdder();
    final LongAdder dropped = new LongAdder();

    private final String name;
    private final Map<Integer, LongAdder> rejected = new ConcurrentHashMap<>();

    McpMetrics(String name) {
        this.name = name;
    }

    void rejected(int status) {
        rejected.computeIfAbsent(status, key -> new LongAdder()).increment();
    }

    @Override
    public void collect(Sink sink) {
        sink.gauge(
                "patchbay_mcp_sessions", "Open MCP sessions", sessions.doubleValue(), "name", name);
        sink.counter(
                "patchbay_mcp_requests_total",
                "JSON-RPC requests in MCP sessions",
                requests.doubleValue(),
                "name",
                name);
        sink.counter(
                "patchbay_mcp_dropped_total",
                "Progress notifications, results and events that an MCP session had no room for",
                dropped.doubleValue(),
                "name",
                name);
        rejected.forEach(
                (status, count) ->
                        sink.counter(
                                "patchbay_mcp_rejected_total",
                                "HTTP requests that an MCP endpoint has rejected",
                                count.doubleValue(),
                                "name",
                                name,
                                "status",
                                status.toString()));
    }
}
