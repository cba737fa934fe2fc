package io.patchbay.jwt;

import com.nimbusds.jwt.proc.BadJWTException;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.support.log.LogFields;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Maps the verified claims of a JWT or an OpenID login to a user. Immutable.
 *
 * @param subjectClaim the claim that identifies the user at the issuer
 * @param roleClaims the claims that may contain the roles; the first one present is used. A name
 *     that no claim has is a path, such as {@code realm_access.roles}
 * @param rolesByValue if not empty, claim values that it does not contain are ignored
 */
public record ClaimMapping(
        TokenType type,
        String issuer,
        String subjectClaim,
        List<String> roleClaims,
        Map<String, String> rolesByValue) {

    /** The source of the claims. */
    public enum TokenType {
        /** A string lists values that spaces separate, as in {@code scope} (RFC 8693, 4.2). */
        ACCESS_TOKEN,
        /**
         * A string is one value, because directories send a single group that way and its name may
         * contain spaces. Without a mapping, the role claims are optional.
         */
        ID_TOKEN
    }

    /**
     * A user of an issuer.
     *
     * @param authid the {@linkplain ExternalIds external ID} of the subject
     * @param roles the asserted roles in lower case, of which the realm keeps those that it knows;
     *     empty to log in as the realm user that is linked to the ID
     */
    public record User(String subject, String authid, List<String> roles) {}

    /**
     * Returns the user.
     *
     * @throws BadJWTException if the subject is invalid, or roles are expected and it has none. The
     *     message names the claim and its unmapped values, and is meant for operators only
     */
    public User user(Map<String, Object> claims) throws BadJWTException {
        Object roleClaim = roleClaim(claims);
        List<String> roles =
                values(roleClaim).stream()
                        .map(value -> rolesByValue.isEmpty() ? value : rolesByValue.get(value))
                        .filter(role -> role != null && !role.isEmpty())
                        .map(LetterCase::lower)
                        .distinct()
                        .toList();
        if (roles.isEmpty() && (roleClaim != null || requiresRoles())) {
            throw new BadJWTException(explainMissingRoles(claims));
        }
        String subject = claims.get(subjectClaim) instanceof String text ? text : "";
        return ExternalIds.of(issuer, subject)
                .map(authid -> new User(subject, authid, roles))
                .orElseThrow(
                        () ->
                                new BadJWTException(
                                        "the claim '"
                                                + subjectClaim
                                                + (claims.get(subjectClaim) == null
                                                        ? "' is missing"
                                                        : "' is not a valid subject")));
    }

    /** Describes for an operator why the claims yield no role. */
    public String explainMissingRoles(Map<String, Object> claims) {
        for (String name : roleClaims) {
            Object claim = claimAt(claims, name);
            if (claim != null) {
                List<String> values = values(claim);
                return values.isEmpty()
                        ? "the claim '" + name + "' is empty or not a list of roles"
                        : "the claim '%s' has only unmapped values: %s"
                                .formatted(name, LogFields.list(values));
            }
        }
        return "the claim '" + String.join("' or '", roleClaims) + "' is missing";
    }

    /** Returns the claims together with the first of the role claims, if another token has it. */
    public Map<String, Object> withRoleClaim(
            Map<String, Object> claims, Map<String, Object> other) {
        var merged = new HashMap<>(claims);
        Object roles = claimAt(other, roleClaims.getFirst());
        if (roles != null) {
            merged.put(roleClaims.getFirst(), roles);
        }
        return merged;
    }

    /** Returns whether one of the role claims is present. */
    public boolean hasRoleClaim(Map<String, Object> claims) {
        return roleClaim(claims) != null;
    }

    private boolean requiresRoles() {
        return type == TokenType.ID_TOKEN ? !rolesByValue.isEmpty() : !roleClaims.isEmpty();
    }

    private @Nullable Object roleClaim(Map<String, Object> claims) {
        return roleClaims.stream()
                .map(path -> claimAt(claims, path))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Object claimAt(Map<?, ?> claims, String path) {
        if (claims.containsKey(path)) {
            return claims.get(path);
        }
        // Any dot may be part of a name, as in the ID of a Keycloak client.
        for (int dot = path.indexOf('.'); dot > 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                Object value = claimAt(inner, path.substring(dot + 1));
                if (value != null) {
                    return value;
                }
            }
        }
        return null;
    }

    private List<String> values(@Nullable Object claim) {
        return switch (claim) {
            case String text when type == TokenType.ID_TOKEN || rolesByValue.containsKey(text) ->
                    List.of(text);
            case String text -> List.of(text.split(" "));
            case Collection<?> items ->
                    items.stream()
                            .filter(item -> item instanceof String || item instanceof Number)
                            .map(String::valueOf)
                            .toList();
            case null, default -> List.of();
        };
    }
}
