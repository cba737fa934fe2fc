package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.support.plugin.Tracing;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Map;

/** Continues the trace of an event in the headers of its record. */
final class RecordTracing {
    private RecordTracing() {}

    /** Starts the span for sending a record, or returns {@code null} if its event is not traced. */
    static @Nullable Span start(BridgeRecord record, Dict details) {
        if (!Tracing.isEnabled() || TraceHeaders.toHeaders(details).isEmpty()) {
            return null;
        }
        Span span = Tracing.start(Span.Kind.PRODUCER, "send " + record.topic(), details);
        if (span != null) {
            span.setAttribute("messaging.destination.name", record.topic());
            span.setAttribute("messaging.message.id", record.id());
        }
        return span;
    }

    /** Adds the trace context of the details to a record, unless the mapping has set one. */
    static BridgeRecord withContext(BridgeRecord record, Dict details) {
        Map<String, String> context = TraceHeaders.toHeaders(details);
        if (context.isEmpty() || record.lastHeader(TraceHeaders.PARENT) != null) {
            return record;
        }
        var headers = new ArrayList<>(record.headers());
        context.forEach((name, value) -> headers.add(RecordHeader.of(name, value)));
        return new BridgeRecord(
                record.id(),
                record.topic(),
                record.key(),
                headers,
                record.payload(),
                record.contentType(),
                record.timestamp(),
                record.options());
    }
}
