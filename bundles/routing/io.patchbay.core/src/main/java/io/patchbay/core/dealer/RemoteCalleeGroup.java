package io.patchbay.core.dealer;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.session.RouterSession;

import org.jspecify.annotations.Nullable;

/**
 * The callees of one registration on one peer node. The peer selects the actual callee for each
 * forwarded call. Replaced under the registry entry lock; reads are thread-safe.
 */
final class RemoteCalleeGroup implements CallTarget {
    private static final Callee[] NONE = new Callee[0];

    private final Registration registration;
    final RemoteDealer remoteRealm;
    final InvocationPolicy policy;
    final int count;
    final long registeredMicros;
    private volatile Callee[] callees = NONE;

    RemoteCalleeGroup(Registration registration, RemoteDealer remoteRealm, RouteEntry route) {
        this.registration = registration;
        this.remoteRealm = remoteRealm;
        this.policy = route.policy();
        this.count = route.count();
        this.registeredMicros = route.registeredMicros();
    }

    /** Compares by registration time, then by node name. */
    static int compareAge(RemoteCalleeGroup first, RemoteCalleeGroup second) {
        int order = Long.compare(first.registeredMicros, second.registeredMicros);
        return order == 0 ? first.remoteRealm.node().compareTo(second.remoteRealm.node()) : order;
    }

    /**
     * Returns whether this group takes precedence over a local callee registered at the given time.
     */
    boolean isBefore(long localRegisteredMicros) {
        return registeredMicros < localRegisteredMicros
                || (registeredMicros == localRegisteredMicros
                        && remoteRealm.node().compareTo(remoteRealm.localNodeName()) < 0);
    }

    @Override
    public int load() {
        int load = 0;
        for (Callee callee : callees) {
            load += callee.load();
        }
        return load / count;
    }

    @Override
    public @Nullable Callee calleeFor(RouterSession caller) {
        RemoteDealer.Proxy proxy = remoteRealm.proxyFor(caller);
        if (proxy == null) {
            return null;
        }
        for (Callee callee : callees) {
            if (callee.state() == proxy.dealerSession()) {
                return callee;
            }
        }
        return getOrCreateCallee(proxy);
    }

    private synchronized Callee getOrCreateCallee(RemoteDealer.Proxy proxy) {
        for (Callee callee : callees) {
            if (callee.state() == proxy.dealerSession()) {
                return callee;
            }
        }
        Callee created = new RemoteCallee(registration, proxy);
        callees = CopyOnWriteArrays.with(callees, created);
        return created;
    }
}
