package io.patchbay.security.realm;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.SourceRecord;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides from a realm's sources who may log in over a connection, and how. Immutable. */
public record LoginSources(
        EffectiveRealmPolicy policy, List<SourceRecord> ofPrototype, ConnectionInfo connection) {
    /**
     * Returns whether a source matches the method, user and client address.
     *
     * @param username the username, or {@code anonymous} for anonymous clients
     */
    public boolean allows(String method, String username) {
        return stream()
                .anyMatch(
                        source -> source.authmethod().equals(method) && source.appliesTo(username));
    }

    /** Returns whether a user may connect from the client's address with any accepted method. */
    public boolean allowsUser(String username) {
        return stream()
                .filter(source -> source.appliesTo(username))
                .anyMatch(source -> policy.acceptsMethod(source.authmethod()));
    }

    /**
     * Returns whether any non-anonymous user may connect from the client's address with the method.
     */
    public boolean allowsAnyUser(String method) {
        return stream()
                .filter(source -> source.authmethod().equals(method))
                .anyMatch(source -> !source.username().equals(PrincipalNames.ANONYMOUS));
    }

    /**
     * Returns the group that the most specific source assigns to an anonymous client. A smaller
     * range is more specific, and then a source that names the listener.
     */
    public Optional<String> anonymousRole() {
        return stream()
                .filter(source -> source.authmethod().equals(PrincipalNames.ANONYMOUS))
                .filter(source -> source.appliesTo(PrincipalNames.ANONYMOUS))
                .max(
                        Comparator.<SourceRecord>comparingInt(
                                        source -> source.cidr().prefixLength())
                                .thenComparing(source -> source.listener() != null))
                .map(SourceRecord::role);
    }

    /**
     * Returns the sources for the client's listener and address. A peer without an IP address is
     * local and is treated as loopback.
     */
    private Stream<SourceRecord> stream() {
        InetAddress address = connection.address().orElseGet(InetAddress::getLoopbackAddress);
        Stream<SourceRecord> inherited =
                ofPrototype.stream().filter(source -> source.username().equals(PrincipalNames.ALL));
        // The realm file, the prototype or a merge can enable security without removing sources.
        boolean isSecured = policy.isSecured();
        return Stream.concat(policy.state().sources().stream(), inherited)
                .filter(source -> !(isSecured && source.requiresDisabledSecurity()))
                .filter(source -> source.cidr().contains(address))
                .filter(
                        source ->
                                source.listener() == null
                                        || connection.listener().equals(source.listener()));
    }
}
