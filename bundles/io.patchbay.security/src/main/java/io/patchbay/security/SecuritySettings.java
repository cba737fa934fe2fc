package io.patchbay.security;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmAutoCreateLimiter;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.file.RealmFileWatcher;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.VerifiedPasswordCache;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.wamp.Uri;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings of the security component. */
@SettingsFile(pid = SecurityComponent.PID)
@Description("Realms, authentication and authorization. See docs/guides/realms.md.")
record SecuritySettings(
        @Setting(key = "realms.file", byDefault = SecuritySettings.DEFAULT_REALMS_FILE)
                @Description("File that declares realms. It is reloaded when it changes.")
                Path realmsFile,
        @Setting(key = "realms.auto.create", byDefault = "false")
                @Description("Whether an unknown realm is created when a client tries to join it.")
                boolean autoCreatesRealms,
        @Setting(key = "realms.auto.prototype")
                @Description("Prototype of automatically created realms.")
                Optional<Uri> autoCreatePrototype,
        @Setting(key = "realms.auto.max", byDefault = "100", min = "1", max = "100000")
                @Description("Maximum number of automatically created realms.")
                int maxAutoCreated,
        @Setting(key = "realms.auto.per.address.max", byDefault = "10", min = "1", max = "100000")
                @Description(
                        "Number of realms that one address may request before it is"
                                + " throttled. The delay doubles from one second up to one hour.")
                int maxAutoCreatedPerAddress,
        @Setting(key = "admin.password.file")
                @Description(
                        "File that contains only the password of the first administrator."
                                + " `PATCHBAY_ADMIN_PASSWORD` takes precedence. If neither is set, a"
                                + " password is generated and written to `data/admin-password`.")
                Optional<Path> adminPasswordFile,
        @Setting(key = "passwords.threads", byDefault = "0", max = "1024")
                @Description(
                        "Number of threads that hash and verify passwords. 0 means half of"
                                + " the processors.")
                int hashThreads,
        @Setting(key = "passwords.queue.max", byDefault = "64", min = "1", max = "10000000")
                @Description(
                        "Capacity of the password hashing queue. Further requests fail with"
                                + " `wamp.error.unavailable`.")
                int maxQueuedHashes,
        @Setting(key = "passwords.cache.max", byDefault = "1000", max = "100000")
                @Description(
                        "Maximum number of cached successful password verifications. The"
                                + " cache holds MACs under a per-process key, not passwords. 0"
                                + " disables it.")
                int maxCachedPasswords,
        @Setting(key = "passwords.cache.ttl", byDefault = "30s", min = "1s", max = "1m")
                @Description(
                        "Time to live of a cached verification. Changes to the user apply"
                                + " immediately.")
                Duration passwordCacheTtl,
        @Setting(key = "login.failures.per.address.max", byDefault = "20", max = "10000000")
                @Description(
                        "Number of failed logins from one address before it is throttled. 0"
                                + " means no limit.")
                int maxFailuresPerAddress,
        @Setting(key = "login.failures.per.authid.max", byDefault = "5", max = "10000000")
                @Description(
                        "Number of failed logins as one authid from one address before it"
                                + " is throttled. 0 means no limit.")
                int maxFailuresPerAuthid,
        @Setting(key = "login.throttle.delay.max", byDefault = "1m", min = "1s", max = "115d")
                @Description("Maximum login throttling delay.")
                Duration maxThrottleDelay,
        @Setting(
                        key = "login.throttle.entries.max",
                        byDefault = "50000",
                        min = "1",
                        max = "10000000")
                @Description(
                        "Maximum number of addresses, and of authids, that are tracked for"
                                + " throttling. The least recently used are evicted first. Each unit"
                                + " allows up to 400 bytes.")
                int maxThrottleEntries,
        @Setting(key = "dynamic.calls.max", byDefault = "1000", min = "1", max = "10000000")
                @Description(
                        "Maximum number of in-flight calls to dynamic authenticators and"
                                + " authorizers, per realm.")
                int maxDynamicCalls,
        @Setting(key = "dynamic.timeout", byDefault = "5s", min = "1ms", max = "3h")
                @Description("Timeout for dynamic authenticators and authorizers.")
                Duration dynamicTimeout,
        @Setting(key = "authorizer.cache.max", byDefault = "100000", min = "1", max = "10000000")
                @Description(
                        "Maximum number of cached decisions of dynamic authorizers. A small"
                                + " heap lowers the limit.")
                int maxCachedDecisions,
        @Setting(key = "authorizer.cache.ttl", byDefault = "1m", max = "115d")
                @Description("Time to live of cached dynamic authorization decisions.")
                Duration decisionCacheTtl)
        implements SettingsCheck {

    static final String DEFAULT_REALMS_FILE = "etc/realms.json";

    SecuritySettings {
        autoCreatePrototype =
                autoCreatePrototype.map(uri -> Uri.of(uri.toString().toLowerCase(Locale.ROOT)));
    }

    /** Only the default realm file may be absent. */
    boolean isRealmsFileRequired(Path base) {
        return !realmsFile.normalize().equals(base.resolve(DEFAULT_REALMS_FILE).normalize());
    }

    @Override
    public List<String> check(Path base) {
        if (isRealmsFileRequired(base)) {
            FileReloader.requireExists(realmsFile, "realms.file");
        }
        return Files.exists(realmsFile) ? RealmFileWatcher.validate(realmsFile) : List.of();
    }

    PasswordHashExecutor.Limits passwordHashing() {
        int half = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return new PasswordHashExecutor.Limits(
                hashThreads == 0 ? half : hashThreads, maxQueuedHashes);
    }

    VerifiedPasswordCache.Limits passwordCache() {
        return new VerifiedPasswordCache.Limits(maxCachedPasswords, seconds(passwordCacheTtl));
    }

    LoginService.ThrottleSettings loginThrottle() {
        return new LoginService.ThrottleSettings(
                maxFailuresPerAddress,
                maxFailuresPerAuthid,
                seconds(maxThrottleDelay),
                maxThrottleEntries);
    }

    RealmAutoCreateLimiter.Limits realmAutoCreate() {
        return new RealmAutoCreateLimiter.Limits(
                autoCreatesRealms, autoCreatePrototype, maxAutoCreated, maxAutoCreatedPerAddress);
    }

    AuthProcedureClient.Limits dynamicAuth() {
        return new AuthProcedureClient.Limits(maxDynamicCalls, (int) dynamicTimeout.toMillis());
    }

    DynamicAuthorizer.CacheSettings authorizerCache() {
        return new DynamicAuthorizer.CacheSettings(maxCachedDecisions, seconds(decisionCacheTtl));
    }

    private static int seconds(Duration duration) {
        return (int) duration.toSeconds();
    }
}
