package io.patchbay.core.dealer;

import io.patchbay.core.balance.Balancer;
import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.balance.RegistrationBalancers;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * A registered procedure or pattern with its callees on all nodes. Writes require the registry
 * entry lock; reads are thread-safe.
 */
public final class Registration extends RegistryEntry {

    private static final RemoteCalleeGroup[] NO_GROUPS = new RemoteCalleeGroup[0];

    /**
     * Stored as a string, because {@link Uri} objects would account for a tenth of the memory of a
     * million registrations.
     */
    private final String procedure;

    private volatile RegistrationBalancers balancers;
    private volatile CalleeList callees = CalleeList.EMPTY;
    private volatile RemoteCalleeGroup[] remoteGroups = NO_GROUPS;
    private volatile @Nullable CallQueue queue;

    /** All local and remote call targets, in policy order. */
    private volatile List<? extends CallTarget> targets = CalleeList.EMPTY;

    /** Whether the entry stays in the registry for its remote callees alone. */
    boolean isCached;

    private @Nullable Speculation speculation;

    Registration(long id, Uri procedure, MatchPolicy match, InvocationPolicy policy) {
        super(id, match, System.currentTimeMillis());
        this.procedure = procedure.toString();
        this.balancers = policy.balancers();
    }

    /** Creates a registration, outside the registry, for a procedure that the peer may have. */
    static Registration speculative(Uri procedure, RemoteDealer peer, Speculation speculation) {
        var policy = InvocationPolicy.FIRST;
        var registration = new Registration(0, procedure, MatchPolicy.EXACT, policy);
        registration.speculation = speculation;
        var route = new RouteEntry(true, MatchPolicy.EXACT, procedure, policy, 1, 0, List.of());
        registration.applyRouteUpdate(peer, route);
        return registration;
    }

    /** Returns {@code null} unless the registration is {@link #speculative}. */
    @Nullable Speculation speculation() {
        return speculation;
    }

    @Override
    public Uri uri() {
        return Uri.of(procedure);
    }

    public InvocationPolicy policy() {
        return balancers.policy();
    }

    /** Returns the local callees in registration order. */
    public List<Callee> callees() {
        return callees;
    }

    int localCalleeCount() {
        return callees.size();
    }

    /** Returns the number of callees on all nodes. */
    public int calleeCount() {
        int count = callees.size();
        for (RemoteCalleeGroup group : remoteGroups) {
            count += group.count;
        }
        return count;
    }

    @Override
    public boolean isEmpty() {
        return callees.isEmpty() && (remoteGroups.length == 0 || !isCached);
    }

    @Override
    public boolean isRemoteOnly() {
        return callees.isEmpty();
    }

    /** Returns whether no connected node has callees. */
    boolean isOrphaned() {
        return callees.isEmpty()
                && Arrays.stream(remoteGroups)
                        .allMatch(group -> group.remoteRealm.isDisconnected());
    }

    /** Starts an {@linkplain #isOrphaned orphaned} registration anew. */
    void reset(InvocationPolicy newPolicy) {
        remoteGroups = NO_GROUPS;
        adoptPolicy(newPolicy);
    }

    boolean tracksLoad() {
        return balancers.balancer().usesLoad();
    }

    /** Keeps an entry that is evicted between its calls from always choosing the first target. */
    void randomizeRotation() {
        List<? extends CallTarget> all = targets;
        int steps = all.size() < 2 ? 0 : ThreadLocalRandom.current().nextInt(all.size());
        for (int i = 0; i < steps; i++) {
            balancers.balancer().choose(all, 0);
        }
    }

    boolean hasMultipleTargets() {
        return targets.size() > 1;
    }

    /** Adds a callee that is newer than all known ones, regardless of the clocks of their nodes. */
    Callee join(DealerSession session, RegisterOptions options) {
        long newest = callees.isEmpty() ? 0 : callees.getLast().registeredMicros();
        for (RemoteCalleeGroup group : remoteGroups) {
            newest = Math.max(newest, group.registeredMicros);
        }
        return join(
                newCallee(session, options), session.session().context().clock().nextAfter(newest));
    }

    private Callee newCallee(DealerSession session, RegisterOptions options) {
        if (options.concurrency() == 0) {
            return new Callee(this, session, options, tracksLoad());
        }
        CallQueue callQueue = queue;
        if (callQueue == null) {
            queue = callQueue = new CallQueue();
        }
        return new LimitedCallee(this, session, options, callQueue);
    }

    /**
     * Adds a callee that supersedes all others. Local callees must be removed separately. The new
     * callee is backdated so that other nodes revoke theirs when they receive the route update.
     */
    Callee forceJoin(DealerSession session, RegisterOptions options) {
        adoptPolicy(options.policy());
        long micros = session.session().context().clock().nextAfter(0);
        for (RemoteCalleeGroup group : remoteGroups) {
            micros = Math.min(micros, group.registeredMicros - 1);
        }
        return join(newCallee(session, options), micros);
    }

    /** Returns whether the route has the time that {@link #forceJoin} gives on another node. */
    boolean isForcedBy(RouteEntry route) {
        long forcedMicros = route.registeredMicros() + 1;
        return registeredMicros() == forcedMicros
                || Arrays.stream(remoteGroups)
                        .anyMatch(group -> group.registeredMicros == forcedMicros);
    }

    private Callee join(Callee callee, long registeredMicros) {
        callee.setRegisteredMicros(registeredMicros);
        callees = callees.with(callee);
        rebuildTargets();
        dispatchQueuedCalls(callee);
        return callee;
    }

    /** Removes a callee and returns whether it was present. */
    boolean leave(Callee leaving) {
        CalleeList remaining = callees.without(leaving);
        if (remaining.size() == callees.size()) {
            return false;
        }
        callees = remaining;
        rebuildTargets();
        if (leaving instanceof LimitedCallee limited) {
            limited.leave();
            limited.queue().rerouteMatching(leaving, call -> !canServeLater(call));
        }
        return true;
    }

    /** Returns whether a concurrency-limited local callee could eventually serve the call. */
    boolean canServeLater(PendingCall call) {
        return callees.stream()
                .anyMatch(callee -> callee instanceof LimitedCallee && call.canBeServedBy(callee));
    }

    /** Assigns free permits to queued calls. */
    void dispatchQueuedCalls() {
        if (queue != null) {
            callees.forEach(Registration::dispatchQueuedCalls);
        }
    }

    private static void dispatchQueuedCalls(Callee callee) {
        while (callee instanceof LimitedCallee limited
                && limited.tryAcquire()
                && limited.queue().assignPermit(limited)) {}
    }

    /**
     * Returns the registration time of the newest local callee for the {@code last} policy and of
     * the oldest otherwise, or 0 if there is none.
     */
    long registeredMicros() {
        CalleeList candidates = callees;
        if (candidates.isEmpty()) {
            return 0;
        }
        int index = policy() == InvocationPolicy.LAST ? candidates.size() - 1 : 0;
        return candidates.get(index).registeredMicros();
    }

    /**
     * Returns the local route. Reserved procedures exist on every node and are advertised with a
     * count of 0.
     */
    @Override
    public RouteEntry localRoute() {
        Uri uri = uri();
        int count = uri.isReserved() ? 0 : callees.size();
        return new RouteEntry(true, match(), uri, policy(), count, registeredMicros(), List.of());
    }

    @Override
    public boolean hasLocalSessions() {
        return !callees.isEmpty();
    }

    boolean hasRouteTo(RemoteRealm remoteRealm) {
        return Arrays.stream(remoteGroups).anyMatch(group -> group.remoteRealm == remoteRealm);
    }

    /**
     * Applies a route advertised by another node.
     *
     * @return whether the local callees must be revoked because a conflicting remote registration
     *     is older
     */
    boolean applyRouteUpdate(RemoteDealer remoteRealm, RouteEntry route) {
        var groups = new ArrayList<RemoteCalleeGroup>(remoteGroups.length + 1);
        for (RemoteCalleeGroup group : remoteGroups) {
            if (group.remoteRealm != remoteRealm) {
                groups.add(group);
            }
        }
        if (route.count() > 0) {
            groups.add(new RemoteCalleeGroup(this, remoteRealm, route));
        }
        remoteGroups = groups.toArray(NO_GROUPS);
        boolean isSuperseded =
                !groups.isEmpty()
                        && adoptPolicy(Collections.min(groups, RemoteCalleeGroup::compareAge));
        rebuildTargets();
        return isSuperseded;
    }

    private boolean adoptPolicy(RemoteCalleeGroup oldest) {
        if (!callees.isEmpty() && !oldest.isBefore(registeredMicros())) {
            return false;
        }
        boolean isShared = policy() == oldest.policy && policy() != InvocationPolicy.SINGLE;
        adoptPolicy(oldest.policy);
        return !callees.isEmpty() && !isShared;
    }

    private void adoptPolicy(InvocationPolicy newPolicy) {
        if (newPolicy != policy()) {
            balancers = newPolicy.balancers();
        }
    }

    private void rebuildTargets() {
        targets = remoteGroups.length == 0 ? callees : CalleeOrder.of(this, callees, remoteGroups);
    }

    /**
     * Selects a callee by policy, falling back to the next available one if it does not currently
     * accept calls.
     *
     * @throws InvalidOptionException if the policy requires a routing key and the call has none
     */
    @Nullable Callee select(RouterSession caller, CallOptions options) {
        List<? extends CallTarget> candidates = candidates(caller, options);
        Balancer balancer = balancers.balancer();
        if (balancer.isKeyed()) {
            options.checkKey();
        }
        Callee selected = select(candidates, balancer, caller, options);
        return selected != null && selected.isBusy() && candidates != targets
                ? select(targets, balancer, caller, options)
                : selected;
    }

    /** Selects a local callee for a call forwarded by another node. */
    @Nullable Callee selectLocal(RouterSession caller, CallOptions options) {
        Balancer balancer = balancers.incoming();
        if (isKeyed(options)) {
            // Hash over all targets so that a key maps to the same callee on every node.
            List<? extends CallTarget> all = targets;
            if (!all.isEmpty()
                    && all.get(choose(all, balancer, options)) instanceof Callee callee) {
                return callee;
            }
        }
        return select(callees, balancer, caller, options);
    }

    private List<? extends CallTarget> candidates(RouterSession caller, CallOptions options) {
        List<? extends CallTarget> all = targets;
        CalleeList local = callees;
        return all != local
                        && !local.isEmpty()
                        && !options.isPartitioned()
                        && policy().allowsAnyCallee()
                        && caller.context().prefersLocalCallees()
                ? local
                : all;
    }

    /** Returns whether a further callee could be the only right one for the call. */
    boolean dependsOnAllCallees(CallOptions options) {
        return policy() != InvocationPolicy.SINGLE
                && (options.isPartitioned() || !policy().allowsAnyCallee());
    }

    /** Returns whether the policy assigns the call to a callee on another node. */
    boolean belongsToPeer(CallOptions options) {
        List<? extends CallTarget> all = targets;
        return !all.isEmpty()
                && dependsOnAllCallees(options)
                && !(all.get(choose(all, balancers.incoming(), options)) instanceof Callee);
    }

    /** Returns whether the call is routed by key and therefore waits for one specific callee. */
    boolean isKeyed(CallOptions options) {
        return options.isPartitioned() || balancers.balancer().isKeyed();
    }

    private @Nullable Callee select(
            List<? extends CallTarget> candidates,
            Balancer balancer,
            RouterSession caller,
            CallOptions options) {
        if (candidates.isEmpty()) {
            return null;
        }
        int chosen = choose(candidates, balancer, options);
        Callee first = candidates.get(chosen).calleeFor(caller);
        if (first != null && (first.acceptsCalls() || (first.isBusy() && isKeyed(options)))) {
            return first;
        }
        Callee available = search(candidates, balancer, chosen, caller, Callee::acceptsCalls);
        return available == null ? first : available;
    }

    /**
     * Returns the chosen callee if it supports the call's features, otherwise the next one that
     * does. Returns {@code null} if there is none or the routing key rules out an alternative.
     */
    @Nullable Callee selectCapable(Callee chosen, RouterSession caller, CallOptions options) {
        if (options.unsupportedFeature(chosen.session()) == null) {
            return chosen;
        }
        Predicate<Callee> isCapable =
                callee ->
                        callee.acceptsCalls()
                                && options.unsupportedFeature(callee.session()) == null;
        return isKeyed(options) ? null : selectAlternative(chosen, caller, options, isCapable);
    }

    /** Returns the first suitable callee in the policy's failover order, or {@code null}. */
    @Nullable Callee selectAlternative(
            Callee failedCallee,
            RouterSession caller,
            CallOptions options,
            Predicate<Callee> suitable) {
        List<? extends CallTarget> candidates = caller.isRemote() ? callees : targets;
        if (candidates.isEmpty()) {
            return null;
        }
        Balancer balancer = balancers.balancer();
        if (!balancer.isOrdered()) {
            List<? extends CallTarget> others =
                    candidates.stream()
                            .filter(target -> target.calleeFor(caller) != failedCallee)
                            .toList();
            return others.isEmpty()
                    ? null
                    : search(others, balancer, choose(others, balancer, options), caller, suitable);
        }
        int index = 0;
        while (index < candidates.size()
                && candidates.get(index).calleeFor(caller) != failedCallee) {
            index++;
        }
        int next =
                index == candidates.size()
                        ? choose(candidates, balancer, options)
                        : balancer.next(index, candidates.size());
        Predicate<Callee> isAlternative = callee -> callee != failedCallee && suitable.test(callee);
        return search(candidates, balancer, next, caller, isAlternative);
    }

    private static int choose(
            List<? extends CallTarget> candidates, Balancer balancer, CallOptions options) {
        if (options.isPartitioned()) {
            return CallOptions.PARTITION_BALANCER.choose(candidates, options.routingKey());
        }
        return balancer.choose(candidates, balancer.isKeyed() ? options.routingKey() : 0);
    }

    private static @Nullable Callee search(
            List<? extends CallTarget> candidates,
            Balancer balancer,
            int start,
            RouterSession caller,
            Predicate<Callee> suitable) {
        int index = start;
        for (int tried = 0; tried < candidates.size(); tried++) {
            Callee callee = candidates.get(index).calleeFor(caller);
            if (callee != null && suitable.test(callee)) {
                return callee;
            }
            index = balancer.next(index, candidates.size());
        }
        return null;
    }
}
