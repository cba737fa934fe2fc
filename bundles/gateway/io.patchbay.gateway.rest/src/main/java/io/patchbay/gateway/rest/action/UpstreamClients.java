package io.patchbay.gateway.rest.action;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The HTTP clients of the deployed {@code forward} actions. The actions of an API that have the
 * same connection settings share one. Thread-safe.
 */
public final class UpstreamClients implements AutoCloseable {
    private final Outbound outbound;
    private final UpstreamHealth health = new UpstreamHealth();
    private final Map<Key, OutboundClient> clients = new HashMap<>();

    /** The clients by the identity of their actions' keys, which are costly to compare. */
    private volatile IdentityHashMap<Key, OutboundClient> deployed = new IdentityHashMap<>();

    private boolean isClosed;

    /** Identifies a client. */
    public record Key(String api, ConnectionSettings settings) {}

    public UpstreamClients(Outbound outbound) {
        this.outbound = outbound;
    }

    /**
     * Checks the PEM files of an action. Blocks.
     *
     * @throws ConfigException if one is unusable
     */
    public void validate(ForwardTemplates action) {
        outbound.validate(action.connectionSource());
    }

    public UpstreamHealth health() {
        return health;
    }

    /** Opens the clients of these actions and tracks their servers, and drops all others. */
    public synchronized void retain(List<ForwardTemplates> actions, Set<String> origins) {
        health.retain(origins);
        var unused = new HashMap<>(clients);
        var opened = new IdentityHashMap<Key, OutboundClient>();
        for (ForwardTemplates action : actions) {
            opened.put(action.client(), open(action.client()));
            unused.remove(action.client());
        }
        deployed = opened;
        clients.keySet().removeAll(unused.keySet());
        unused.values().forEach(OutboundClient::close);
    }

    /** Sends a request; see {@link OutboundClient#stream}. */
    public CompletableFuture<HttpResponse> stream(Key key, ClientRequest request) {
        OutboundClient client = deployed.get(key);
        // A request can outlast the revision of its API.
        return (client == null ? open(key) : client).stream(request);
    }

    private synchronized OutboundClient open(Key key) {
        OutboundClient client =
                clients.computeIfAbsent(key, it -> outbound.open("API " + it.api, it.settings));
        if (isClosed) {
            client.close();
        }
        return client;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        health.close();
        clients.values().forEach(OutboundClient::close);
    }
}
