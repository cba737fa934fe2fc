package io.patchbay.core.dealer;

import io.patchbay.api.permission.Action;
import io.patchbay.api.realm.Feature;
import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Register;
import io.patchbay.wamp.Message.Registered;
import io.patchbay.wamp.Message.Unregister;
import io.patchbay.wamp.Message.Unregistered;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * Manages the registrations of a realm. Requests run on their session's event loop.
 *
 * <p>Specification: Basic Profile, "Registering and Unregistering"; Advanced Profile,
 * "Pattern-based Registrations" and "Shared Registration".
 */
final class RegistrationTable {
    /** A URI, because some clients accept no other kind of revocation reason. */
    private static final String SUPERSEDED_REASON = WampError.PROCEDURE_ALREADY_EXISTS.toString();

    private final UriRegistry<Registration> registry;
    private final RealmPeers peers;
    private final RegistrationListener listener;

    RegistrationTable(
            UriRegistry<Registration> registry, RealmPeers peers, RegistrationListener listener) {
        this.registry = registry;
        this.peers = peers;
        this.listener = listener;
    }

    void register(DealerSession state, Register message) {
        RouterSession session = state.session();
        var validator = RequestValidator.of(session, message);
        RegisterOptions options = RegisterOptions.of(message.options());
        if (!validator.validateOrReject(message.procedure(), options.match())
                || !validator.checkUnreservedOrReject(message.procedure())
                || !validator.authorizeOrReject(
                        Action.REGISTER, message.procedure(), options.match())
                || !authorizeOptionsOrReject(message.procedure(), options, validator)
                || !checkSessionLimitOrReject(state, validator)
                || !checkPatternLimitOrReject(message.procedure(), options.match(), validator)) {
            return;
        }
        var operation = new RegisterOperation(state, message.procedure(), options);
        Registration entry =
                Objects.requireNonNull(
                        registry.compute(options.match(), message.procedure(), operation::join));
        Callee callee = operation.callee;
        if (callee == null) {
            rejectConflict(validator, entry, options.policy());
        } else {
            state.registrations().put(callee.registration().id(), callee);
            session.send(new Registered(message.request(), callee.registration().id()));
            operation.superseded.forEach(this::revokeSuperseded);
        }
    }

    /** Checks the permissions required by the REGISTER options. */
    private static boolean authorizeOptionsOrReject(
            Uri procedure, RegisterOptions options, RequestValidator validator) {
        return authorizeOptionOrReject(
                        options.disclosesCaller(),
                        Action.DISCLOSE_CALLER,
                        options,
                        procedure,
                        validator)
                && authorizeOptionOrReject(
                        options.disclosesSession(),
                        Action.DISCLOSE_SESSION_INFO,
                        options,
                        procedure,
                        validator)
                && authorizeOptionOrReject(
                        options.isForced(), Action.FORCE_REREGISTER, options, procedure, validator);
    }

    private static boolean authorizeOptionOrReject(
            boolean isRequested,
            Action action,
            RegisterOptions options,
            Uri procedure,
            RequestValidator validator) {
        return !isRequested
                || validator.authorizeOrReject(
                        action, procedure, options.match(), WampError.OPTION_NOT_ALLOWED);
    }

    private static boolean checkSessionLimitOrReject(
            DealerSession state, RequestValidator validator) {
        RouterSession session = state.session();
        int count = state.registrations().size();
        return count < session.limits().maxRegistrations()
                || validator.reject(
                        WampError.UNAVAILABLE,
                        "registration limit reached: this session has " + count + " registrations");
    }

    private boolean checkPatternLimitOrReject(
            Uri procedure, MatchPolicy match, RequestValidator validator) {
        return registry.accepts(match, procedure)
                || validator.reject(WampError.UNAVAILABLE, UriRegistry.PATTERN_LIMIT_MESSAGE);
    }

    /** The atomic registry update for one REGISTER request. */
    private final class RegisterOperation {
        final DealerSession state;
        final Uri procedure;
        final RegisterOptions options;
        @Nullable Callee callee;
        List<Callee> superseded = List.of();

        RegisterOperation(DealerSession state, Uri procedure, RegisterOptions options) {
            this.state = state;
            this.procedure = procedure;
            this.options = options;
        }

        Registration join(@Nullable Registration entry, UriRegistry<Registration>.IdSource ids) {
            if (entry != null && !entry.isOrphaned()) {
                if (canShare(entry)) {
                    join(entry, false);
                } else if (options.isForced() && canReplace(entry)) {
                    replaceCallees(entry);
                }
                return entry;
            }
            if (entry != null) {
                entry.discardRemoteRoutes();
                ids.release(entry.id());
            }
            Registration created = ids.create(this::registration);
            join(created, true);
            return created;
        }

        private void join(Registration registration, boolean isNew) {
            onJoined(registration.join(state, options), isNew);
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
            peers.onRouteChanged(registration, 1);
            listener.registered(state.session(), registration, isNew);
        }

        private Registration registration(long id) {
            return new Registration(
                    id, procedure, options.match(), options.policy(), System.currentTimeMillis());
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
                    "'" + entry.procedure() + "' is already registered");
        } else {
            validator.reject(
                    WampError.INVOCATION_POLICY_CONFLICT,
                    "option 'invoke' is \""
                            + policy.wireName()
                            + "\", but the procedure is already registered with \""
                            + entry.policy().wireName()
                            + '"');
        }
    }

    void unregister(DealerSession state, Unregister message) {
        RouterSession session = state.session();
        Callee callee = state.registrations().get(message.registration());
        var validator = RequestValidator.of(session, message);
        if (callee == null) {
            validator.reject(
                    WampError.NO_SUCH_REGISTRATION,
                    "this session has no registration " + message.registration());
        } else if (validator.authorizeOrReject(
                Action.UNREGISTER,
                callee.registration().procedure(),
                callee.registration().match())) {
            state.registrations().remove(message.registration());
            leave(callee);
            session.send(new Unregistered(message.request(), Dict.EMPTY));
        }
    }

    boolean revoke(DealerSession state, long registration, @Nullable String reason) {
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

    /**
     * Returns the best matching registration, or {@code null}. Application patterns never match
     * reserved procedures.
     */
    @Nullable Registration find(Uri procedure) {
        Registration found = registry.bestMatch(procedure);
        return found == null
                        || found.match() == MatchPolicy.EXACT
                        || !procedure.isReserved()
                        || found.procedure().isReserved()
                ? found
                : null;
    }

    /**
     * Applies a route advertised by another node. Returns {@code false} if it exceeds the
     * registry's limits.
     */
    boolean applyRouteUpdate(RemoteDealer remoteRealm, RouteEntry route) {
        if (!registry.accepts(route.match(), route.uri())) {
            return false;
        }
        registry.compute(
                route.match(),
                route.uri(),
                (entry, ids) -> {
                    if (entry == null && route.count() == 0) {
                        return null;
                    }
                    Registration target =
                            entry == null ? ids.create(id -> new Registration(id, route)) : entry;
                    if (target.applyRouteUpdate(remoteRealm, route)) {
                        target.callees().forEach(this::revokeSuperseded);
                    }
                    if (!target.isEmpty()) {
                        return target;
                    }
                    ids.release(target.id());
                    return null;
                });
        return true;
    }

    /** Revokes a callee that was superseded by a conflicting registration. Thread-safe. */
    private void revokeSuperseded(Callee callee) {
        long registration = callee.registration().id();
        RouterSession session = callee.session();
        session.counters().registrationsSuperseded.increment();
        session.loopState()
                .loop()
                .execute(
                        () -> {
                            if (callee.isRegistered()) {
                                revoke(callee.state(), registration, SUPERSEDED_REASON);
                            }
                        });
    }

    /**
     * Removes a callee from its registration. It must already have been removed from its session.
     */
    void leave(Callee callee) {
        Registration registration = callee.registration();
        registry.compute(
                registration.match(),
                registration.procedure(),
                (entry, ids) -> {
                    if (!removeCallee(callee, callee.session())) {
                        return entry; // already removed by a forced registration
                    }
                    if (!registration.isEmpty()) {
                        return registration;
                    }
                    ids.release(registration.id());
                    return null;
                });
    }

    /**
     * Removes a callee and announces the change. Requires the registry entry lock.
     *
     * @param initiator the session on whose event loop this runs
     * @return whether the callee was present
     */
    private boolean removeCallee(Callee callee, RouterSession initiator) {
        Registration registration = callee.registration();
        RouterSession session = callee.session();
        if (!registration.leave(callee)) {
            return false;
        }
        peers.onRouteChanged(registration, -1);
        listener.unregistered(initiator, session, registration);
        return true;
    }
}
