package io.patchbay.auth.jwt;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.session.WampException;
import io.patchbay.jwt.IssuerClient;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A JWT issuer trusted by one or more realms. Verification may have to fetch keys, so it runs on a
 * dedicated thread that terminates when idle. Thread-safe.
 */
@Component(
        name = JwtIssuer.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = JwtIssuer.class)
public final class JwtIssuer {
    static final String PID = "io.patchbay.auth.jwt";
    private static final int QUEUE_CAPACITY = 1000;
    private static final int KEEP_ALIVE_S = 10;

    private final ThreadPoolExecutor worker =
            new ThreadPoolExecutor(
                    1,
                    1,
                    KEEP_ALIVE_S,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(QUEUE_CAPACITY),
                    Threads.factory("patchbay-jwt"));
    private final Outbound outbound;
    private final LiveSettings<JwtIssuerSettings> settings =
            new LiveSettings<>(JwtIssuerSettings.class);

    // Both belong to the current settings. Guarded by this.
    private @Nullable IssuerClient client;
    private @Nullable JwtSubjectResolver resolver;

    /** Creates the issuer. No realm trusts it until its configuration is valid. */
    @Activate
    public JwtIssuer(Map<String, Object> properties, @Reference Outbound outbound) {
        this.outbound = outbound;
        worker.allowCoreThreadTimeOut(true);
        modified(properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        Optional<JwtIssuerSettings> previous = settings.find();
        settings.update(properties, changed -> {});
        if (!settings.find().equals(previous)) {
            closeClient();
            client = settings.get().openClient(outbound);
        }
    }

    private synchronized void closeClient() {
        if (client != null) {
            client.close();
        }
        client = null;
        resolver = null;
    }

    @Deactivate
    void deactivate() {
        settings.close();
        worker.shutdown();
        closeClient();
    }

    boolean isTrustedBy(Uri realm) {
        JwtIssuerSettings current = settings.find().orElse(null);
        return current != null && current.realms().contains(realm.toString());
    }

    boolean isNamed(String issuer) {
        JwtIssuerSettings current = settings.find().orElse(null);
        return current != null && current.issuer().equals(issuer);
    }

    /**
     * Verifies a token for a login. Fails with {@link WampException} if the keys cannot be fetched
     * or the queue is full.
     */
    CompletionStage<AuthOutcome> verify(AuthRequest request, String token) {
        try {
            return CompletableFuture.supplyAsync(() -> resolver().resolve(request, token), worker);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(
                    new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }
    }

    /** Returns the resolver, which is created lazily because the JWT library is large. */
    private synchronized JwtSubjectResolver resolver() {
        if (client == null) {
            throw new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
        }
        if (resolver == null) {
            resolver = new JwtSubjectResolver(client, settings.get());
        }
        return resolver;
    }
}
