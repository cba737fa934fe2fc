package io.patchbay.auth.jwt;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.session.WampException;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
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
        service = {JwtIssuer.class, ReadyCheck.class})
@Designate(ocd = JwtIssuer.Config.class, factory = true)
public final class JwtIssuer implements ReadyCheck {
    static final String PID = "io.patchbay.auth.jwt";
    private static final Logger LOG = LoggerFactory.getLogger(JwtIssuer.class);
    private static final int QUEUE_CAPACITY = 1000;
    private static final int KEEP_ALIVE_S = 10;

    /** {@code etc/io.patchbay.auth.jwt-<name>.cfg}. */
    @ObjectClassDefinition(name = "Issuer of JSON Web Tokens")
    @interface Config {
        @AttributeDefinition(description = "Required value of the `iss` claim.")
        String issuer() default "";

        @AttributeDefinition(
                description =
                        "URL of the issuer's JSON Web Key Set; HTTPS, or HTTP on this host. If"
                                + " empty, `issuer` must be such a URL and OpenID Connect Discovery is"
                                + " used.")
        String jwks_url() default "";

        @AttributeDefinition(
                description =
                        "Whether keys may be fetched over plain HTTP from other hosts. An"
                                + " attacker on the network can then forge tokens.")
        boolean jwks_insecure() default false;

        @AttributeDefinition(
                description = "Comma-separated values, one of which the `aud` claim must contain.")
        String audience() default "";

        @AttributeDefinition(
                description = "Comma-separated URIs of the realms that trust this issuer.")
        String realms() default "";

        @AttributeDefinition(
                description =
                        "Accepted signature algorithms, out of `RS256`, `RS384`, `RS512`,"
                                + " `PS256`, `PS384`, `PS512`, `ES256`, `ES384`, `ES512`, `EdDSA` and"
                                + " `Ed25519`. The last two require Ed25519 keys.")
        String algorithms() default "RS256,ES256,EdDSA";

        @AttributeDefinition(
                description =
                        "Claim that identifies the subject. Users must be unable to choose its"
                                + " value. The authid is `issuer#value`.")
        String authid_claim() default "sub";

        @AttributeDefinition(
                description =
                        "Claim that contains the roles, as a list or a space-separated string;"
                                + " `a.b` selects a nested claim. If empty, the subject must be linked"
                                + " to a user.")
        String roles_claim() default "";

        @AttributeDefinition(
                description =
                        "Comma-separated `value=role` pairs; other claim values are ignored. If"
                                + " empty, the claim values are the roles.")
        String roles_map() default "";

        @AttributeDefinition(
                description = "Tolerated clock difference to the issuer, in seconds, at most 600.")
        int clock_skew_s() default 30;

        @AttributeDefinition(description = "Time to live of the cached keys, in seconds.")
        int jwks_cache_ttl_s() default 300;

        @AttributeDefinition(
                description = "Interval in which the keys are fetched at most twice, in seconds.")
        int jwks_rate_limit_interval_s() default 30;

        @AttributeDefinition(description = "Timeout for requests to the issuer, in milliseconds.")
        int fetch_timeout_ms() default 2000;
    }

    private final ThreadPoolExecutor worker =
            new ThreadPoolExecutor(
                    1,
                    1,
                    KEEP_ALIVE_S,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(QUEUE_CAPACITY),
                    Thread.ofPlatform().name("patchbay-jwt").daemon().factory());
    private final BoundedHttpClient http = new BoundedHttpClient(Duration.ofSeconds(10));
    private volatile @Nullable JwtIssuerSettings settings;
    private volatile @Nullable JwtSubjectResolver resolver;
    private volatile String configError = "";

    /** Creates the issuer. No realm trusts it until its configuration is valid. */
    @Activate
    public JwtIssuer(Map<String, Object> properties) {
        worker.allowCoreThreadTimeOut(true);
        modified(properties);
    }

    /** Applies a configuration. An invalid one is logged once and the previous one is kept. */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        try {
            JwtIssuerSettings next =
                    JwtIssuerSettings.of(ComponentConfig.read(PID, Config.class, properties));
            if (!next.equals(settings)) {
                settings = next;
                resolver = null;
            }
        } catch (ConfigException e) {
            configError = e.getMessage();
            String suffix = settings == null ? "" : "; keeping the previous configuration";
            LOG.error("{}{}", e.getMessage(), suffix);
        }
    }

    @Override
    public Optional<String> unmetCondition() {
        return settings == null ? Optional.of(configError) : Optional.empty();
    }

    @Deactivate
    void deactivate() {
        worker.shutdown();
        http.close();
    }

    boolean isTrustedBy(Uri realm) {
        JwtIssuerSettings current = settings;
        return current != null && current.realms().contains(realm.toString());
    }

    boolean isNamed(String issuer) {
        JwtIssuerSettings current = settings;
        return current != null && current.issuer().equals(issuer);
    }

    /**
     * Verifies a token and returns its subject, or empty if the token is invalid. Fails with {@link
     * WampException} if the keys cannot be fetched or the queue is full.
     */
    CompletionStage<Optional<JwtSubject>> verify(String token) {
        try {
            return CompletableFuture.supplyAsync(() -> resolver().resolve(token), worker);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(
                    new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }
    }

    /** Returns the resolver, which is created lazily because the JWT library is large. */
    private synchronized JwtSubjectResolver resolver() {
        JwtSubjectResolver cached = resolver;
        JwtIssuerSettings current = settings;
        if (cached == null) {
            if (current == null) {
                throw new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
            }
            cached = new JwtSubjectResolver(http, current);
            resolver = cached;
        }
        return cached;
    }

    /** Validates a configuration for {@code patchbay config check}. */
    static void checkConfiguration(Map<String, Object> properties, Path base) {
        JwtIssuerSettings.of(ComponentConfig.read(PID, Config.class, properties));
    }
}
