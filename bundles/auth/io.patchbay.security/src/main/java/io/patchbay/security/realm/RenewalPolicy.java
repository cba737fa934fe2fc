package io.patchbay.security.realm;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides whether a verified credential may take the place of a session's current one. Thread-safe.
 */
public final class RenewalPolicy {
    /** Bounds the work of each sweep for revoked tokens. */
    private static final int MAX_PREDECESSORS = 100;

    private final StoredRealmSecurity security;

    public RenewalPolicy(StoredRealmSecurity security) {
        this.security = security;
    }

    /**
     * Returns the session's identity with the new credential, or a rejection whose message is for
     * the log.
     *
     * @param fresh the identity with which the new credential would join the realm
     * @param now in seconds since the epoch
     */
    public JoinDecision decide(Session session, Identity fresh, long now) {
        Identity current = session.identity();
        Authentication previous = authentication(current);
        Authentication next = authentication(fresh);
        EffectiveRealmPolicy policy = security.policy();
        if (!owner(current).equals(owner(fresh))) {
            return refuse(
                    "the credential has another user, issuer, client or kind than the session");
        }
        if (next.expiresAt() <= now || next.expiresAt() >= Authentication.NO_EXPIRY) {
            return refuse("the credential has expired or has no expiry");
        }
        List<String> roles = security.roles(policy, current).active();
        if (!security.effectiveRoles(fresh).containsAll(roles)) {
            return refuse("the credential lacks a role of the session");
        }
        // The owners are equal, so either both credentials are tokens of the realm or neither is.
        PresentedToken oldToken = PresentedToken.of(previous);
        PresentedToken token = PresentedToken.of(next);
        boolean isReplaced = false;
        if (oldToken != null && token != null) {
            isReplaced = security.isSuccessor(oldToken.current(), token.current(), now);
            token = withPredecessors(token, oldToken, previous.expiresAt(), now);
        }
        var renewed =
                new Authentication(
                        next.realm(),
                        next.account(),
                        next.credentials(),
                        roleLimit(current, next, roles),
                        next.expiresAt(),
                        token,
                        next.client());
        // Sessions are closed periodically, and must not escape in between.
        boolean hasExpired =
                previous.expiresAt() <= now
                        && (policy.closesOnTokenExpiry() || previous.isExpiryEnforced());
        if (hasExpired
                || security.isRevoked(renewed)
                || (!isReplaced && oldToken != null && security.isRevoked(oldToken.current()))
                || (isUser(current) && security.bind(current, session.id()).isEmpty())) {
            return refuse("a credential of the session has expired or was revoked");
        }
        if (token != null && token.predecessors().size() > MAX_PREDECESSORS) {
            return new JoinDecision.Rejected(
                    WampError.UNAVAILABLE,
                    "too many earlier credentials of the session are still valid");
        }
        return new JoinDecision.Admitted(current.withAuthentication(renewed));
    }

    /** Returns the values that all credentials of a session must have in common. */
    private static List<Object> owner(Identity identity) {
        Authentication verified = authentication(identity);
        var extra = new HashMap<>(identity.authextra().asMap());
        if (isUser(identity)) {
            // These come from the user's record and not from the credential.
            extra.remove("x_authroles");
            extra.remove("meta");
        }
        return List.of(
                identity.authid(),
                identity.authmethod(),
                identity.authprovider(),
                extra,
                verified.realm(),
                verified.account(),
                verified.client(),
                verified.token() == null,
                verified.isExpiryEnforced());
    }

    /** Returns a limit that allows no more than either credential. */
    private static @Nullable List<String> roleLimit(
            Identity current, Authentication next, List<String> activeRoles) {
        List<String> previous = authentication(current).roleLimit();
        List<String> limit = next.roleLimit();
        if (limit == null || limit.equals(previous)) {
            return previous;
        }
        // The limit of an external identity grants nothing; it selects the deny rules.
        return isUser(current)
                ? activeRoles
                : Stream.concat(Objects.requireNonNull(previous).stream(), limit.stream())
                        .distinct()
                        .toList();
    }

    /** Adds the earlier tokens of the session whose revocation must still end it. */
    private PresentedToken withPredecessors(
            PresentedToken next, PresentedToken previous, long previousExpiry, long now) {
        var tokens = new HashMap<>(previous.predecessors());
        tokens.put(previous.current(), previousExpiry);
        tokens.remove(next.current());
        tokens.values().removeIf(expiresAt -> expiresAt <= now);
        tokens.keySet().removeIf(token -> security.isSuccessor(token, next.current(), now));
        return new PresentedToken(next.current(), next.isExpiryEnforced(), tokens);
    }

    private static boolean isUser(Identity identity) {
        return identity.authprovider().equals(Identity.REALM_USER);
    }

    private static Authentication authentication(Identity admitted) {
        return Objects.requireNonNull(admitted.authentication());
    }

    private static JoinDecision refuse(String reason) {
        return new JoinDecision.Rejected(WampError.AUTHENTICATION_FAILED, reason);
    }
}
