package io.patchbay.identity.oidcclient;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;

import io.patchbay.api.outbound.Outbound;
import io.patchbay.jwt.OidcProvider;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/** Keeps one client per provider, and replaces it when its configuration changes. Thread-safe. */
final class OidcClients implements AutoCloseable {
    private static final int MAX_PROVIDERS = 1000;

    private final Outbound outbound;

    /** The client of a provider that was deleted expires, because nothing announces that. */
    private final Cache<String, OidcClient> clients =
            Caffeine.newBuilder()
                    .maximumSize(MAX_PROVIDERS)
                    .expireAfterAccess(Duration.ofDays(1))
                    .executor(Runnable::run)
                    .removalListener(OidcClients::onRemoval)
                    .build();

    OidcClients(Outbound outbound) {
        this.outbound = outbound;
    }

    OidcClient get(Uri realm, OidcProvider provider) {
        // The name of the connection is a metric label that needs no login, so it omits the realm.
        String name = "provider " + provider.name();
        return clients.asMap()
                .compute(
                        name + " of " + realm,
                        (key, current) ->
                                current != null && current.provider().equals(provider)
                                        ? current
                                        : new OidcClient(
                                                provider,
                                                outbound.open(name, provider.connection())));
    }

    private static void onRemoval(
            @Nullable String name, @Nullable OidcClient client, RemovalCause cause) {
        if (client != null) {
            client.close();
        }
    }

    @Override
    public void close() {
        clients.invalidateAll();
    }
}
