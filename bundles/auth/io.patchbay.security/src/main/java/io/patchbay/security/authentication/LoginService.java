package io.patchbay.security.authentication;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.password.FairExecutor;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.realm.LoginAttemptFactory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

/** Starts and throttles login attempts for all realms. Thread-safe. */
public final class LoginService implements LoginAttemptFactory {
    private static final int MAX_QUEUED_RENEWALS = 1000;

    /** Not the pool for passwords, which unauthenticated clients can keep busy. */
    final FairExecutor renewalExecutor =
            new FairExecutor("patchbay-renewals", 1, MAX_QUEUED_RENEWALS);

    private final PasswordHashExecutor hashExecutor;
    final DynamicAuthenticator authenticator;
    final TokenResolver tokenResolver;
    final DummyPasswordRecords dummyRecords;
    final PasswordVerifiedListener passwordListener;
    final LoginListener loginListener;
    private final LoginThrottle throttle;

    /** The login throttling limits. */
    public record ThrottleSettings(
            @Setting(key = "login.failures.per.address.max", byDefault = "20", max = "10000000")
                    @Description(
                            "Number of failed logins from one address before it is throttled. 0"
                                    + " means no limit.")
                    int maxFailuresPerAddress,
            @Setting(key = "login.failures.per.authid.max", byDefault = "5", max = "10000000")
                    @Description(
                            "Number of failed logins as one authid from one address before it"
                                    + " is throttled. 0 means no limit.")
                    int maxFailuresPerAuthid) {
        public static final ThrottleSettings DEFAULT = new ThrottleSettings(20, 5);

        /** The number of addresses, and of authids, to track. One of each takes up to 400 bytes. */
        static final int MAX_ENTRIES = 50_000;

        BackoffThrottle newThrottle(int threshold, LongSupplier nanoTime) {
            return new BackoffThrottle(
                    threshold, JoinDecision.MAX_THROTTLE_DELAY, MAX_ENTRIES, nanoTime);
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
