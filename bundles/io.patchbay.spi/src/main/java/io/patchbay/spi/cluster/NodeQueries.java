package io.patchbay.spi.cluster;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * An OSGi service of the core that asks a bundle on every node about its local state
 * (scatter-gather). It also works without a cluster. Thread-safe and non-blocking.
 *
 * <p>Arguments and answers consist of WAMP values. The other node may run another release, so both
 * sides must ignore unknown keys. Queries are not authorized; the asking bundle does that.
 */
@ProviderType
public interface NodeQueries {
    /** Answers the queries with this name until the registration is closed. */
    ListenerRegistration register(Uri name, Handler handler);

    /**
     * Asks this node and all connected ones, and waits three seconds for the latter. The stage
     * fails if the local handler does, and with a {@link io.patchbay.api.session.WampException} if
     * the realm or the caller no longer exists.
     *
     * @param caller the session on whose behalf the query is sent, in any realm
     * @param realm the realm that the query concerns
     */
    CompletionStage<Answers> askAll(
            Session caller, Uri realm, Uri name, Map<String, Object> arguments);

    /** The local part of a query. */
    @ConsumerType
    @FunctionalInterface
    interface Handler {
        /** Starts to answer a query. May be called on an event loop, so it must not block. */
        CompletionStage<Map<String, Object>> answer(Uri realm, Dict arguments);
    }

    /**
     * The result of a query.
     *
     * @param localNode the name of this node
     * @param byNode the answers by node name, including that of this node
     * @param unanswered the connected nodes that timed out, failed or have no handler
     */
    record Answers(String localNode, SortedMap<String, Dict> byNode, List<String> unanswered) {}
}
