package io.patchbay.core.session;

import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.traffic.TraceStep.Kind;
import io.patchbay.spi.traffic.TraceStep.NodePeer;
import io.patchbay.spi.traffic.TraceStep.Peer;
import io.patchbay.spi.traffic.TraceStep.Request;
import io.patchbay.spi.traffic.TraceStep.SessionPeer;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reports the steps of one request to the realm's {@link TrafficMonitor}. Unless an operator traces
 * the realm, all requests share {@link #NONE}, which does nothing. Immutable.
 */
public final class RequestTrace {
    public static final RequestTrace NONE =
            new RequestTrace(TrafficMonitor.NONE, new Request(0, "", "", null, 0, 0), false);

    /** Inter-node option that names the publisher of a traced event. */
    private static final String PUBLISHER = "traced_publisher";

    private final TrafficMonitor monitor;
    private final Request request;
    private final boolean showsPayloads;

    private RequestTrace(TrafficMonitor monitor, Request request, boolean showsPayloads) {
        this.monitor = monitor;
        this.request = request;
        this.showsPayloads = showsPayloads;
    }

    /**
     * @param type the message type of the request, or 0 for the session itself
     */
    public static RequestTrace of(RouterSession sender, int type, long id, @Nullable Uri uri) {
        TrafficMonitor monitor = sender.policy().monitor();
        if (!monitor.isTracing()) {
            return NONE;
        }
        String action = type == 0 ? "" : RouterCounters.messageName(type).toLowerCase(Locale.ROOT);
        String authid = sender.identity().authid();
        var request = new Request(sender.id(), authid, action, uri, sender.isRemote() ? 0 : id, 0);
        return new RequestTrace(monitor, request, !mayCarryCredentials(sender, uri));
    }

    /** Management calls and the calls of dynamic authenticators contain passwords and tokens. */
    private static boolean mayCarryCredentials(RouterSession sender, @Nullable Uri uri) {
        return (uri != null && uri.isReserved())
                || (sender.isTrusted()
                        && sender.identity().authid().equals(RealmDirectory.AUTH_CALLER.authid()));
    }

    /** Continues the trace of an event from another node; see {@link #addTo}. */
    public static RequestTrace ofForwarded(RealmPolicy realm, Message.Publish event) {
        TrafficMonitor monitor = realm.monitor();
        if (!monitor.isTracing() || !event.options().has(PUBLISHER)) {
            return NONE;
        }
        Dict publisher = event.options().dict(PUBLISHER);
        var request =
                new Request(
                        publisher.integer("session", 0),
                        publisher.string("authid", ""),
                        "publish",
                        event.topic(),
                        0,
                        event.request());
        return new RequestTrace(monitor, request, !event.topic().isReserved());
    }

    /** Returns the inter-node options of an event, with its publisher if it is traced. */
    public Dict addTo(Dict options) {
        return isActive()
                ? options.with(
                        PUBLISHER, Map.of("session", request.session(), "authid", request.authid()))
                : options;
    }

    /** Returns a trace whose steps also have the publication ID. */
    public RequestTrace withPublication(long id) {
        if (!isActive()) {
            return this;
        }
        var published =
                new Request(
                        request.session(),
                        request.authid(),
                        request.action(),
                        request.uri(),
                        request.id(),
                        id);
        return new RequestTrace(monitor, published, showsPayloads);
    }

    /** Returns a trace without payloads if the options of a call say that it has credentials. */
    public RequestTrace withCallOptions(Dict options) {
        return showsPayloads && options.has(RelayOptions.HAS_CREDENTIALS)
                ? new RequestTrace(monitor, request, false)
                : this;
    }

    /** Returns whether steps are reported. Check this before computing a detail. */
    public boolean isActive() {
        return this != NONE;
    }

    public void step(Kind kind, String detail) {
        step(kind, detail, Payload.EMPTY);
    }

    public void step(Kind kind, String detail, Payload payload) {
        if (isActive()) {
            report(kind, null, () -> detail, payload);
        }
    }

    /** Reports a step that concerns a receiver, which may be the proxy for another node. */
    public void step(Kind kind, RouterSession receiver, String detail, Payload payload) {
        if (isActive()) {
            String node = receiver.output().peerNode();
            Peer peer =
                    node == null
                            ? new SessionPeer(receiver.id(), receiver.identity().authid())
                            : new NodePeer(node);
            report(kind, peer, () -> detail, payload);
        }
    }

    /** Reports a step that concerns another node. */
    public void nodeStep(Kind kind, String node, String detail) {
        if (isActive()) {
            report(kind, new NodePeer(node), () -> detail, Payload.EMPTY);
        }
    }

    /** Reports an authorization, whose explanation is computed only if an operator wants it. */
    void decision(Kind kind, Supplier<String> explanation) {
        report(kind, null, explanation, Payload.EMPTY);
    }

    private void report(Kind kind, @Nullable Peer peer, Supplier<String> detail, Payload payload) {
        monitor.onStep(
                new TraceStep(
                        kind, request, peer, detail, showsPayloads ? payload : Payload.EMPTY));
    }
}
