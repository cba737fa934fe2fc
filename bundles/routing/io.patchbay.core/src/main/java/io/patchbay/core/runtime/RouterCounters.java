package io.patchbay.core.runtime;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.support.metrics.LatencyHistogramFamily;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The router's metric counters. Thread-safe. Messages are counted per event loop in {@link
 * LoopState}.
 */
public final class RouterCounters {
    private static final int MAX_URI_LABELS = 100;
    private static final Uri OTHER = Uri.of(LatencyHistogramFamily.OTHER);

    private record Counter(String name, String help, LongAdder value) {}

    private final List<Counter> counters = new ArrayList<>();

    public final LongAdder sessionsOpened =
            counter(
                    "patchbay_sessions_opened_total",
                    "Sessions opened, excluding the router's internal sessions");
    public final LongAdder sessionsClosed = new LongAdder();

    /** Includes ended sessions until their testaments are stored and their backup knows that. */
    public final LongAdder sessionsWithTestaments = new LongAdder();

    public final LongAdder callsOpened =
            counter("patchbay_calls_total", "Calls routed to a callee");
    public final LongAdder callsClosed = new LongAdder();
    public final LongAdder timeoutsPending = new LongAdder();
    public final LongAdder callsTimedOut =
            counter("patchbay_calls_timed_out_total", "Calls timed out by the router");
    public final LongAdder lateCallPartsDropped =
            counter(
                    "patchbay_late_call_parts_dropped_total",
                    "Parts of progressive calls received after the call had ended");
    public final LongAdder resultsDropped =
            counter(
                    "patchbay_results_dropped_total",
                    "Progressive results dropped because the call had ended or the caller did not request them");
    public final LongAdder eventsDropped =
            counter(
                    "patchbay_events_dropped_total",
                    "Events dropped because the subscriber was too slow or the event exceeded its"
                            + " maximum message size, and unread messages of a session whose"
                            + " connection was aborted");
    public final LongAdder retainedEventsRejected =
            counter(
                    "patchbay_retained_events_rejected_total",
                    "Events not retained because of the realm's limits on their number or"
                            + " size");
    public final LongAdder publishesRejected =
            counter(
                    "patchbay_publishes_rejected_total",
                    "Unacknowledged publications rejected without an ERROR");
    public final LongAdder interceptorRejections =
            counter(
                    "patchbay_interceptor_rejections_total",
                    "Messages rejected by an interceptor, or because one failed or was missing");
    public final LongAdder invocationsRejected =
            counter(
                    "patchbay_invocations_rejected_total",
                    "Invocations not sent because the callee was overloaded; another callee"
                            + " may have taken the call");
    public final LongAdder registrationsSuperseded =
            counter(
                    "patchbay_registrations_superseded_total",
                    "Registrations revoked in favor of a conflicting registration");
    public final LongAdder nodeEventsDropped =
            counter(
                    "patchbay_cluster_events_dropped_total",
                    "Events for another node that were dropped because the channel was"
                            + " overloaded, the event was too large or an outage lasted too long");
    public final LongAdder callsUndeliverable =
            counter(
                    "patchbay_cluster_calls_undeliverable_total",
                    "Calls forwarded by other nodes for which no local callee was available");
    public final LongAdder queryTimeouts =
            counter(
                    "patchbay_cluster_query_timeouts_total",
                    "Meta queries to other nodes that timed out");
    public final LongAdder routesRejected =
            counter(
                    "patchbay_cluster_routes_rejected_total",
                    "Routes of other nodes that were not recorded for lack of memory");
    public final LongAdder routeResyncs =
            counter(
                    "patchbay_cluster_route_resyncs_total",
                    "Routing table resyncs triggered by a digest mismatch");
    public final LongAdder sessionsTooSlow =
            counter(
                    "patchbay_slow_consumer_disconnects_total",
                    "Sessions closed as slow consumers");
    public final LongAdder internalErrors =
            counter(
                    "patchbay_internal_errors_total",
                    "Internal errors in sessions and routing channels; each indicates a bug"
                            + " in the router");
    public final LatencyHistogramFamily callDurations =
            new LatencyHistogramFamily(
                    "patchbay_call_duration_seconds",
                    "Time from routing a call to its `result` or `error`, on the caller's"
                            + " node; excludes the meta API and calls rejected before routing",
                    List.of("realm"),
                    List.of("outcome"));

    public final ProtocolViolationLogger protocolViolations = new ProtocolViolationLogger();
    public final SecurityEventLog securityLog = new SecurityEventLog();
    public final RateLimitedLog slowConsumerLog =
            new RateLimitedLog(LoggerFactory.getLogger("io.patchbay.core.session"));

    private final Map<Uri, LongAdder> aborted = new ConcurrentHashMap<>();
    private final Map<Uri, LongAdder> rejected = new ConcurrentHashMap<>();

    private LongAdder counter(String name, String help) {
        var value = new LongAdder();
        counters.add(new Counter(name, help, value));
        return value;
    }

    public void aborted(Uri reason) {
        increment(aborted, reason);
    }

    /** Counts an ERROR generated by the router. */
    public void rejected(Uri error) {
        increment(rejected, error);
    }

    /** Bounds the label values, because authenticators and plug-ins may choose the URI. */
    private static void increment(Map<Uri, LongAdder> counts, Uri uri) {
        Uri label = counts.size() < MAX_URI_LABELS || counts.containsKey(uri) ? uri : OTHER;
        counts.computeIfAbsent(label, key -> new LongAdder()).increment();
    }

    public long openSessions() {
        return sessionsOpened.sum() - sessionsClosed.sum();
    }

    public long openCalls() {
        return callsOpened.sum() - callsClosed.sum();
    }

    public void collect(MetricSource.Sink sink) {
        sink.gauge(
                "patchbay_sessions",
                "Open sessions, excluding the router's internal sessions",
                openSessions());
        sink.gauge("patchbay_calls_pending", "Calls awaiting a final response", openCalls());
        sink.gauge(
                "patchbay_call_timeouts_pending",
                "Pending calls with a timeout enforced by the router",
                timeoutsPending.sum());
        counters.forEach(counter -> sink.counter(counter.name, counter.help, counter.value.sum()));
        aborted.forEach(
                (uri, count) ->
                        sink.counter(
                                "patchbay_aborts_total",
                                "Sessions aborted by the router",
                                count.sum(),
                                "reason",
                                uri.toString()));
        rejected.forEach(
                (uri, count) ->
                        sink.counter(
                                "patchbay_errors_total",
                                "Requests rejected by the router",
                                count.sum(),
                                "error",
                                uri.toString()));
    }

    /** Returns the specification's name for a message type. */
    public static String messageName(int type) {
        return switch (type) {
            case Message.HELLO -> "HELLO";
            case Message.WELCOME -> "WELCOME";
            case Message.ABORT -> "ABORT";
            case Message.CHALLENGE -> "CHALLENGE";
            case Message.AUTHENTICATE -> "AUTHENTICATE";
            case Message.GOODBYE -> "GOODBYE";
            case Message.ERROR -> "ERROR";
            case Message.PUBLISH -> "PUBLISH";
            case Message.PUBLISHED -> "PUBLISHED";
            case Message.SUBSCRIBE -> "SUBSCRIBE";
            case Message.SUBSCRIBED -> "SUBSCRIBED";
            case Message.UNSUBSCRIBE -> "UNSUBSCRIBE";
            case Message.UNSUBSCRIBED -> "UNSUBSCRIBED";
            case Message.EVENT -> "EVENT";
            case Message.EVENT_RECEIVED -> "EVENT_RECEIVED";
            case Message.CALL -> "CALL";
            case Message.CANCEL -> "CANCEL";
            case Message.RESULT -> "RESULT";
            case Message.REGISTER -> "REGISTER";
            case Message.REGISTERED -> "REGISTERED";
            case Message.UNREGISTER -> "UNREGISTER";
            case Message.UNREGISTERED -> "UNREGISTERED";
            case Message.INVOCATION -> "INVOCATION";
            case Message.INTERRUPT -> "INTERRUPT";
            case Message.YIELD -> "YIELD";
            default -> "unknown";
        };
    }
}
