package io.patchbay.security.authentication;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.realm.LoginAttemptFactory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.spi.realm.LoginAttempt;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/** Starts and throttles login attempts for all realms. Thread-safe. */
public final class LoginService implements LoginAttemptFactory {
    private final PasswordHashExecutor hashExecutor;
    final DynamicAuthenticator authenticator;
    final TokenResolver tokenResolver;
    final DummyPasswordRecords dummyRecords;
    final PasswordVerifiedListener passwordListener;
    final LoginListener loginListener;
    private final LoginThrottle throttle;

    /**
     * The login throttling limits.
     *
     * @param maxFailuresPerAddress failures before an address is throttled; 0 for no limit
     * @param maxFailuresPerAuthid failures before an authid is throttled at one address; 0 for no
     *     limit
     * @param maxDelayS the maximum delay, in seconds
     * @param maxEntries the maximum number of tracked addresses, and of tracked authids
     */
    public record ThrottleSettings(
            int maxFailuresPerAddress, int maxFailuresPerAuthid, int maxDelayS, int maxEntries) {
        public static final ThrottleSettings DEFAULT = new ThrottleSettings(20, 5, 60, 50_000);

        BackoffThrottle newThrottle(int threshold, LongSupplier nanoTime) {
            return new BackoffThrottle(threshold, maxDelayS, maxEntries, nanoTime);
        }
    }

    /**
     * @param authenticator calls dynamic authenticators
     * @param tokenResolver resolves tokens issued by realms
     * @param passwordListener notified when a stored user's password is verified
     * @param loginListener notified when a realm user logs in
     */
    public LoginService(
            PasswordHashExecutor hashExecutor,
            DynamicAuthenticator authenticator,
            TokenResolver tokenResolver,
            DummyPasswordRecords dummyRecords,
            PasswordVerifiedListener passwordListener,
            LoginListener loginListener,
            ThrottleSettings settings,
            LongSupplier nanoTime) {
        this.hashExecutor = hashExecutor;
        this.authenticator = authenticator;
        this.tokenResolver = tokenResolver;
        this.dummyRecords = dummyRecords;
        this.passwordListener = passwordListener;
        this.loginListener = loginListener;
        this.throttle = new LoginThrottle(settings, nanoTime);
    }

    public LoginThrottle throttle() {
        return throttle;
    }

    public PasswordHashExecutor hashExecutor() {
        return hashExecutor;
    }

    @Override
    public LoginAttempt begin(
            StoredRealmSecurity security, @Nullable String authid, ConnectionInfo connection) {
        return new RealmLoginAttempt(this, security, authid, connection);
    }

    public void collect(MetricSource.Sink sink) {
        throttle.collect(sink);
        hashExecutor.collect(sink);
    }
}
