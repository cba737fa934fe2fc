package io.patchbay.core.connection;

import io.patchbay.api.auth.AuthMethod;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.support.metrics.LatencyHistogramFamily;
import io.patchbay.support.plugin.Providers;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.Hello;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Resolves realms and authentication methods, creates handshakes and builds WELCOME details.
 * Thread-safe.
 */
public final class HandshakeService {
    private static final BiFunction<Uri, ConnectionInfo, CompletionStage<Boolean>> NO_AUTO_CREATE =
            (realm, client) -> CompletableFuture.completedStage(false);

    final RealmRegistry realms;
    final SecurityEventLog securityLog = new SecurityEventLog();
    private final String agent;
    private final Providers<AuthMethod> methods = new Providers<>(AuthMethod.class);
    private volatile BiFunction<Uri, ConnectionInfo, CompletionStage<Boolean>> realmCreator =
            NO_AUTO_CREATE;

    private final LatencyHistogramFamily loginDurations =
            new LatencyHistogramFamily(
                    "patchbay_login_duration_seconds",
                    "Time from HELLO to `success` or `failure`, including challenges; also"
                            + " covers HTTP logins",
                    List.of("realm"),
                    List.of("method", "outcome"));
    private final Set<Deployment> deployments = ConcurrentHashMap.newKeySet();
    private volatile Supplier<CompletableFuture<Boolean>> pluginsDeployed =
            () -> CompletableFuture.completedFuture(true);
    private final ServingGate gate;
    private volatile @Nullable Uri defaultRealm;

    public HandshakeService(RealmRegistry realms, String agent) {
        this.realms = realms;
        this.agent = agent;
        this.gate = new ServingGate(realms);
    }

    public LatencyHistogramFamily loginDurations() {
        return loginDurations;
    }

    public void add(String name, AuthMethod method) {
        add(name, method, Map.of());
    }

    /** Adds a method with its service properties; see {@link Providers}. */
    public void add(String name, AuthMethod method, Map<String, ?> properties) {
        methods.add(method, properties, added -> name);
    }

    public void remove(AuthMethod method) {
        methods.remove(method);
    }

    /** Returns the mutable set of deployments in progress, which may provide a missing method. */
    public Set<Deployment> deployments() {
        return deployments;
    }

    /** Sets the source of a future that is incomplete while logins must wait for a plug-in. */
    public void setPluginsDeployed(Supplier<CompletableFuture<Boolean>> source) {
        pluginsDeployed = source;
    }

    CompletableFuture<Boolean> pluginsDeployed() {
        return pluginsDeployed.get();
    }

    public ServingGate gate() {
        return gate;
    }

    /** Sets the realm of clients whose HELLO names none, or {@code null} to reject them. */
    public void setDefaultRealm(@Nullable Uri realm) {
        defaultRealm = realm;
    }

    /** Sets the function that creates missing realms on demand, or {@code null} to disable it. */
    public void setRealmCreator(
            @Nullable BiFunction<Uri, ConnectionInfo, CompletionStage<Boolean>> creator) {
        realmCreator = creator == null ? NO_AUTO_CREATE : creator;
    }

    /** Tries to create the requested realm. The stage yields whether it now exists. */
    CompletionStage<Boolean> autoCreateRealm(Uri realm, ConnectionInfo client) {
        return realmCreator.apply(realm, client);
    }

    Optional<NamedMethod> method(String name) {
        return Optional.ofNullable(methods.get(name)).map(method -> new NamedMethod(name, method));
    }

    /** An authentication method with its {@code authmethod} name. */
    record NamedMethod(String name, AuthMethod method) {
        /**
         * Returns the name under which realms and session details know the method. AutobahnPython
         * offers its dialect of WAMP-SCRAM as {@code scram}, which only the handshake uses.
         */
        String canonicalName() {
            return name.equals("scram") ? "wamp-scram" : name;
        }
    }

    /** Creates a handshake without starting it. */
    public Handshake newHandshake(HandshakeClient client, Hello hello) {
        Uri fallback = defaultRealm;
        return new Handshake(
                this,
                client,
                hello,
                hello.hasRealm() || fallback == null ? hello.realm() : fallback);
    }

    /** Builds {@code WELCOME.Details} with the router's features and the client's identity. */
    Dict welcomeDetails(RouterSession session, Handshake handshake) {
        var details = new LinkedHashMap<String, Object>();
        details.put("realm", session.realm().toString());
        details.put("agent", agent);
        details.put("roles", session.policy().announcedRoles());
        Identity identity = session.identity();
        details.put("authid", identity.authid());
        details.put("authrole", identity.authrole());
        details.put("authmethod", handshake.dialect().orElse(identity.authmethod()));
        details.put("authprovider", identity.authprovider());
        if (!identity.authextra().isEmpty()) {
            details.put("authextra", identity.authextra().asMap());
        }
        if (handshake.asksForRelayOptions()) {
            details.put(RelayOptions.REQUEST, true);
        }
        return Dict.of(details);
    }

    public SecurityEventLog securityLog() {
        return securityLog;
    }
}
