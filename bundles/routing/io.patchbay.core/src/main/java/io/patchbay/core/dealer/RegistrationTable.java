package io.patchbay.core.dealer;

import io.patchbay.api.permission.Action;
import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Register;
import io.patchbay.wamp.Message.Registered;
import io.patchbay.wamp.Message.Unregister;
import io.patchbay.wamp.Message.Unregistered;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Manages the registrations of a realm. Requests run on their session's event loop.
 *
 * <p>Specification: Basic Profile, "Registering and Unregistering"; Advanced Profile,
 * "Pattern-based Registrations" and "Shared Registration".
 */
public final class RegistrationTable {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationTable.class);

    /** A URI, because some clients accept no other kind of revocation reason. */
    private static final String SUPERSEDED_REASON = WampError.PROCEDURE_ALREADY_EXISTS.toString();

    private final RouteRegistry<Registration> registry;
    private final RealmPeers peers;
    private final RegistrationListener listener;
    private final RemoteRegistrations remote;
    private final AtomicInteger localCount = new AtomicInteger();

    RegistrationTable(
            RouteRegistry<Registration> registry,
            RemoteRegistrations remote,
            RealmPeers peers,
            RegistrationListener listener) {
        this.remote = remote;
        this.registry = registry;
        this.peers = peers;
        this.listener = listener;
    }

    /** Returns the number of registrations that have local callees. Thread-safe. */
    int localCount() {
        return localCount.get();
    }

    public void register(DealerSession state, Register message) {
        RouterSession session = state.session();
        Uri procedure = message.procedure();
        var validator = RequestValidator.of(session, message);
        MatchPolicy match = MatchPolicy.of(message.options());
        if (!validator.validateOrReject(procedure, match)
                || !validator.checkUnreservedOrReject(procedure)
                || !validator.authorizeOrReject(Action.REGISTER, procedure, match)) {
            return;
        }
        RegisterOptions options = RegisterOptions.of(message.options());
        if (!authorizeOptionsOrReject(procedure, options, validator)) {
            return;
        }
        int count = state.registrations().size();
        if (count >= session.limits().maxRegistrations()) {
            validator.reject(
                    WampError.UNAVAILABLE,
                    "registration limit reached: this session has " + count + " registrations");
            return;
        }
        if (!registry.accepts(options.match(), procedure)) {
            validator.reject(WampError.UNAVAILABLE, UriRegistry.PATTERN_LIMIT_MESSAGE);
            return;
        }
        if (!session.tryChargeState(RouteRegistry.sizeOf(procedure))) {
            validator.reject(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            return;
        }
        if (!validator.checkQuotaOrReject(session.quota().acquireRegistration())) {
            session.memory().release(RouteRegistry.sizeOf(procedure));
            return;
        }
        // Without the permission, force_reregister is an error only if it would replace a callee.
        boolean isForceDenied =
                options.isForced()
                        && !session.authorization()
                                .allows(Action.FORCE_REREGISTER, procedure, options.match());
        var operation =
                new RegisterOperation(
                        state, procedure, isForceDenied ? options.unforced() : options);
        registry.update(options.match(), procedure, operation::registration, operation::join);
        Callee callee = operation.callee;
        if (callee == null) {
            session.quota().releaseRegistration();
            session.memory().release(RouteRegistry.sizeOf(procedure));
            if (operation.conflicting == null) {
                validator.reject(WampError.UNAVAILABLE, RemoteRegistrations.INCOMPLETE);
            } else if (isForceDenied) {
                validator.reject(
                        WampError.OPTION_NOT_ALLOWED,
                        Action.FORCE_REREGISTER.permission()
                                + " on '"
                                + procedure
                                + "' is not granted");
            } else {
                rejectConflict(validator, operation.conflicting, options.policy());
            }
        } else {
            state.registrations().put(callee.registration().id(), callee);
            session.send(new Registered(message.request(), callee.registration().id()));
            validator.trace().step(TraceStep.Kind.ANSWERED, "registered");
            operation.superseded.forEach(replaced -> revokeSuperseded(replaced, true));
        }
    }

    /** Checks the permissions that the options require. */
    private static boolean authorizeOptionsOrReject(
            Uri procedure, RegisterOptions options, RequestValidator validator) {
        Predicate<Action> isGranted =
                action ->
                        validator.authorizeOrReject(
                                action, procedure, options.match(), WampError.OPTION_NOT_ALLOWED);
        return (!options.disclosesCaller() || isGranted.test(Action.DISCLOSE_CALLER))
                && (!options.disclosesSession() || isGranted.test(Action.DISCLOSE_SESSION_INFO));
    }

    /**
     * The atomic registry update for one REGISTER request. It yields a callee, a conflict, or
     * neither if a conflict cannot be ruled out.
     */
    private final class RegisterOperation {
        final DealerSession state;
        final Uri procedure;
        final RegisterOptions options;
        @Nullable Callee callee;
        @Nullable Registration conflicting;
        List<Callee> superseded = List.of();

        RegisterOperation(DealerSession state, Uri procedure, RegisterOptions options) {
            this.state = state;
            this.procedure = procedure;
            this.options = options;
        }

        void join(Registration entry) {
            remote.load(entry);
            if (conflictsWith(entry)) {
                conflicting = entry;
            } else if (!remote.mayLackCallees(entry)) {
                addCallee(entry);
            }
        }

        private boolean conflictsWith(Registration entry) {
            boolean replaces = options.isForced() && canReplace(entry);
            return !entry.isOrphaned() && !canShare(entry) && !replaces;
        }

        private void addCallee(Registration entry) {
            if (entry.isOrphaned()) {
                entry.reset(options.policy());
                onJoined(entry.join(state, options), true);
            } else if (canShare(entry)) {
                onJoined(entry.join(state, options), false);
            } else {
                replaceCallees(entry);
            }
        }

        /**
         * Returns {@code false} if the callees include a trusted session or the registering session
         * itself.
         */
        private boolean canReplace(Registration entry) {
            return state.registrations().get(entry.id()) == null
                    && entry.callees().stream().noneMatch(other -> other.session().isTrusted());
        }

        private void replaceCallees(Registration entry) {
            superseded = entry.callees();
            onJoined(entry.forceJoin(state, options), false);
            superseded.forEach(callee -> removeCallee(callee, state.session()));
        }

        private void onJoined(Callee newCallee, boolean isNew) {
            callee = newCallee;
            Registration registration = newCallee.registration();
            if (registration.localCalleeCount() == 1) {
                localCount.incrementAndGet();
            }
            peers.onRouteChanged(registration, 1);
            listener.registered(state.session(), registration, isNew);
        }

        private Registration registration(long id) {
            return new Registration(id, procedure, options.match(), options.policy());
        }

        private boolean canShare(Registration entry) {
            return entry.policy() != InvocationPolicy.SINGLE
                    && entry.policy() == options.policy()
                    && state.registrations().get(entry.id()) == null;
        }
    }

    private static void rejectConflict(
            RequestValidator validator, Registration entry, InvocationPolicy policy) {
        if (entry.policy() == InvocationPolicy.SINGLE || entry.policy() == policy) {
            validator.reject(
                    WampError.PROCEDURE_ALREADY_EXISTS,
                    "'" + entry.uri() + "' is already registered");
        } else {
            validator.reject(
                    WampError.INVOCATION_POLICY_CONFLICT,
                    "option 'invoke' is \"%s\", but the procedure is already registered with \"%s\""
                            .formatted(policy.wireName(), entry.policy().wireName()));
        }
    }

    public void unregister(DealerSession state, Unregister message) {
        RouterSession session = state.session();
        Callee callee = state.registrations().get(message.registration());
        if (callee == null) {
            RequestValidator.of(session, message)
                    .reject(
                            WampError.NO_SUCH_REGISTRATION,
                            "this session has no registration " + message.registration());
        } else {
            state.registrations().remove(message.registration());
            leave(callee);
            session.send(new Unregistered(message.request(), Dict.EMPTY));
        }
    }

    /**
     * Revokes a session's registration and notifies the client if it supports revocation. Runs on
     * the session's event loop.
     *
     * <p>Specification: Advanced Profile, "Registration Revocation".
     *
     * @param reason the reason sent to the client, or {@code null}
     * @return whether the session had the registration
     */
    public boolean revoke(DealerSession state, long registration, @Nullable String reason) {
        RouterSession session = state.session();
        Callee callee = state.registrations().remove(registration);
        if (callee == null) {
            return false;
        }
        leave(callee);
        if (session.supports(ClientRole.CALLEE, Feature.REGISTRATION_REVOCATION)) {
            Dict details = Dict.of("registration", registration);
            session.send(
                    new Unregistered(0, reason == null ? details : details.with("reason", reason)));
        }
        return true;
    }

    /** Returns the best matching registration on any node, or {@code null}. Thread-safe. */
    public @Nullable Registration find(Uri procedure) {
        Registration known = findInRegistry(procedure);
        boolean isBest = known != null && known.match() == MatchPolicy.EXACT;
        return isBest || procedure.isReserved() ? known : remote.bestMatch(procedure, known);
    }

    /** Returns whether this node has callees for the procedure of a route. Thread-safe. */
    public boolean hasLocalCallees(RouteEntry route) {
        Registration entry = registry.find(route.match(), route.uri());
        return entry != null && entry.hasLocalSessions();
    }

    /** Application patterns never match reserved procedures. */
    @Nullable Registration findInRegistry(Uri procedure) {
        Registration found = registry.bestMatch(procedure);
        if (found == null || found.match() == MatchPolicy.EXACT) {
            return found;
        }
        return procedure.isReserved() && !found.uri().isReserved() ? null : found;
    }

    /**
     * Applies a peer's route to the registry, if that has an entry for it. The route must be in the
     * peer's summary already, from which new entries are loaded. Thread-safe.
     */
    public void applyRouteUpdate(RemoteDealer peer, RouteEntry route) {
        registry.update(route.match(), route.uri(), null, entry -> apply(entry, peer, route));
    }

    /** Updates an entry from a peer's summary, after the peer was lost or resynced. Thread-safe. */
    public void refresh(RemoteDealer peer, Registration registration) {
        registry.update(
                registration.match(),
                registration.uri(),
                null,
                entry ->
                        apply(
                                entry,
                                peer,
                                peer.routes().registrations().registration(entry.pattern())));
    }

    private void apply(Registration entry, RemoteDealer peer, @Nullable RouteEntry route) {
        if (route != null && !peer.isDisconnected()) {
            applyAndResolveConflict(entry, peer, route);
        } else if (entry.hasRouteTo(peer)) {
            applyAndResolveConflict(entry, peer, entry.localRoute().withdrawn());
        }
    }

    private void applyAndResolveConflict(Registration entry, RemoteDealer peer, RouteEntry route) {
        boolean isForced = entry.isForcedBy(route);
        if (entry.applyRouteUpdate(peer, route)) {
            entry.callees().forEach(callee -> revokeSuperseded(callee, isForced));
        }
        remote.evictIfUnused(entry);
    }

    /**
     * Revokes a callee that was superseded by a conflicting registration. Thread-safe.
     *
     * @param isForced whether the other callee used {@code force_reregister}
     */
    private void revokeSuperseded(Callee callee, boolean isForced) {
        callee.session().counters().registrationsSuperseded.increment();
        callee.session().loop().execute(() -> revokeIfRegistered(callee, isForced));
    }

    /**
     * Closes the session of a callee that cannot be sent UNREGISTERED, because it would otherwise
     * never register again. A forced replacement leaves it open: two callees that reconnect and
     * force their registration would replace each other endlessly.
     */
    private void revokeIfRegistered(Callee callee, boolean isForced) {
        if (!callee.isRegistered()) {
            return;
        }
        RouterSession session = callee.session();
        revoke(callee.state(), callee.registration().id(), SUPERSEDED_REASON);
        if (isForced || session.supports(ClientRole.CALLEE, Feature.REGISTRATION_REVOCATION)) {
            return;
        }
        String message =
                "'" + callee.registration().uri() + "' was registered earlier on another node";
        if (session.isInProcess()) {
            // It would lose its other registrations too, and does not reconnect.
            LOG.warn("Revoked a registration of in-process session {}: {}", session, message);
        } else {
            session.shutDown(WampError.PROCEDURE_ALREADY_EXISTS, Dict.of("message", message));
        }
    }

    /**
     * Removes a callee from its registration. It must already have been removed from its session.
     */
    void leave(Callee callee) {
        callee.session().quota().releaseRegistration();
        callee.session().memory().release(RouteRegistry.sizeOf(callee.registration().uri()));
        registry.update(callee.registration(), () -> removeCallee(callee, callee.session()));
    }

    /**
     * Removes a callee and announces the change, unless a forced registration has already removed
     * it. Requires the registry entry lock.
     *
     * @param initiator the session on whose event loop this runs
     */
    private void removeCallee(Callee callee, RouterSession initiator) {
        Registration registration = callee.registration();
        if (registration.leave(callee)) {
            if (!registration.hasLocalSessions()) {
                localCount.decrementAndGet();
            }
            peers.onRouteChanged(registration, -1);
            listener.unregistered(initiator, callee.session(), registration);
        }
    }
}
