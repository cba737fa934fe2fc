package io.patchbay.traffic;

import io.patchbay.json.Json;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * This node's part of a trace: a rate-limited ring buffer of steps. Event loops call {@link
 * #offer}; the other methods are confined to the worker thread.
 */
final class Trace {
    static final int MAX_STEPS_PER_SECOND = 200;
    static final int MAX_BUFFERED_STEPS = 500;
    static final String PAYLOAD = "payload";

    static final String NOT_EXPLAINED = "(too many decisions to explain; narrow the filter)";
    private static final Duration RETENTION = Duration.ofMinutes(1);
    private static final int MAX_DECODED_BYTES = 8192;
    private static final int MAX_HEAP_BYTES = 256 << 10;
    private static final int MAX_TEXT_LENGTH = 1024;

    /** Identifies this part of the trace in cursors. */
    final String key = RandomSecrets.base64Url(6);

    final RealmTraffic realm;

    /** Whether a session of the master realm started the trace, as opposed to a tenant. */
    final boolean isOperators;

    final TraceFilter filter;
    private final boolean recordsPayloads;
    private final AtomicInteger permits = new AtomicInteger(MAX_STEPS_PER_SECOND);
    private final LongAdder skipped = new LongAdder();

    /** The steps that the worker has not collected. The rate limit bounds them. */
    private final Queue<Offered> offered = new ConcurrentLinkedQueue<>();

    private final Deque<Map<String, Object>> buffer = new ArrayDeque<>();

    /** The number of steps that were ever buffered, which is the sequence number of the newest. */
    private long sequence;

    private long highestRead;
    private long endNanos;
    private boolean isRunning = true;

    private record Offered(Map<String, Object> row, Supplier<String> detail) {}

    Trace(
            RealmTraffic realm,
            TraceFilter filter,
            boolean recordsPayloads,
            boolean isOperators,
            long endNanos) {
        this.realm = realm;
        this.filter = filter;
        this.recordsPayloads = recordsPayloads;
        this.isOperators = isOperators;
        this.endNanos = endNanos;
    }

    void offer(TraceStep step) {
        if (!filter.matches(step)) {
            return;
        }
        if (permits.get() > 0 && permits.decrementAndGet() >= 0) {
            offered.add(new Offered(row(step), detailOf(step)));
        } else {
            skipped.increment();
        }
    }

    private Map<String, Object> row(TraceStep step) {
        TraceStep.Request request = step.request();
        Instant now = Instant.now();
        var row = new LinkedHashMap<String, Object>();
        row.put("time", now.toEpochMilli());
        row.put("time_us", ChronoUnit.MICROS.between(Instant.EPOCH, now));
        row.put("step", Rows.nameOf(step.kind()));
        row.put("session", request.session());
        row.put("authid", Rows.abbreviate(request.authid()));
        putIfSet(row, "action", request.action());
        putIfSet(row, "uri", Rows.abbreviate(Objects.toString(request.uri(), "")));
        putIfSet(row, "request", request.id());
        putIfSet(row, "publication", request.publication());
        switch (step.peer()) {
            case TraceStep.SessionPeer peer -> {
                row.put("peer_session", peer.session());
                row.put("peer_authid", Rows.abbreviate(peer.authid()));
            }
            case TraceStep.NodePeer peer -> row.put("peer_node", peer.node());
            case null -> {}
        }
        if (step.payload().count() > 0) {
            long bytes = SizeEstimator.encodedSize(step.payload());
            row.put("payload_bytes", bytes);
            if (recordsPayloads) {
                row.put(
                        PAYLOAD,
                        bytes > MAX_DECODED_BYTES ? "(too large)" : describe(step.payload()));
            }
        }
        return row;
    }

    private static void putIfSet(Map<String, Object> row, String key, Object value) {
        if (!value.equals("") && !value.equals(0L)) {
            row.put(key, value);
        }
    }

    private static String describe(Payload payload) {
        try {
            DecodedPayload decoded = payload.decode(new DecodeBudget(MAX_HEAP_BYTES));
            String text =
                    json(decoded.args())
                            + (decoded.kwargs().isEmpty() ? "" : " " + json(decoded.kwargs()));
            return Rows.abbreviate(text, MAX_TEXT_LENGTH);
        } catch (RuntimeException e) {
            return "(not decodable)"; // the message is routed all the same
        }
    }

    private static String json(Object value) {
        return new String(Json.write(value), StandardCharsets.UTF_8);
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Renews the rate limit, and ends the trace if its time is over. Called once a second. */
    void tick(long now) {
        collect();
        if (now - endNanos >= 0) {
            stop(now);
        }
        if (isRunning) {
            permits.set(MAX_STEPS_PER_SECOND);
        }
    }

    void stop(long now) {
        if (isRunning) {
            isRunning = false;
            endNanos = now;
        }
    }

    /** Returns whether the trace has ended so long ago that its reader has had all steps. */
    boolean isObsolete(long now) {
        return now - endNanos > RETENTION.toNanos();
    }

    /** Computes the details promptly, because they retain the grants of their time. */
    private void collect() {
        for (Offered step = offered.poll(); step != null; step = offered.poll()) {
            putIfSet(step.row, "detail", step.detail.get());
            buffer.addLast(step.row);
            sequence++;
            if (buffer.size() > MAX_BUFFERED_STEPS) {
                buffer.removeFirst();
                if (sequence - MAX_BUFFERED_STEPS > highestRead) {
                    skipped.increment();
                }
            }
        }
    }

    /** Defers only explanations. Other details are cut at once, because they can quote a client. */
    private Supplier<String> detailOf(TraceStep step) {
        Supplier<String> detail = step.detail();
        if (step.kind() == TraceStep.Kind.ALLOWED || step.kind() == TraceStep.Kind.DENIED) {
            return () ->
                    Rows.abbreviate(
                            realm.traceExplanations.tryCompute(detail).orElse(NOT_EXPLAINED),
                            MAX_TEXT_LENGTH);
        }
        String text = Rows.abbreviate(detail.get(), MAX_TEXT_LENGTH);
        return () -> text;
    }

    /**
     * The steps after a position.
     *
     * @param position the position after the last step
     * @param skipped the steps that the rate limit or the buffer has lost since the start
     */
    record Page(List<Map<String, Object>> steps, long position, long skipped) {}

    Page read(long after) {
        collect();
        highestRead = sequence;
        long alreadyRead = Math.max(0, after - (sequence - buffer.size()));
        return new Page(buffer.stream().skip(alreadyRead).toList(), sequence, skipped.sum());
    }
}
