package io.patchbay.security.dynamic;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Calls dynamic authenticators and authorizers, using one internal session per realm. Thread-safe
 * and non-blocking.
 */
public final class AuthProcedureClient {
    private static final int MAX_LOGGED_PROCEDURES = 1_000;
    private static final int MAX_MESSAGE_LENGTH = 500;
    private static final int MAX_RESULT_BYTES = 256 << 10;

    private final RateLimitedLog log =
            new RateLimitedLog(
                    LoggerFactory.getLogger(AuthProcedureClient.class), 1, MAX_LOGGED_PROCEDURES);
    private final Map<Uri, LocalSession> sessionsByRealm = new ConcurrentHashMap<>();
    private final Map<Uri, Integer> inFlightByRealm = new ConcurrentHashMap<>();
    private final Map<Callee, Integer> inFlightByCallee = new ConcurrentHashMap<>();
    private final ProblemReporter problems = new ProblemReporter();
    private final LongAdder requests = new LongAdder();
    private final LongAdder overloaded = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private volatile Limits limits;
    private volatile @Nullable LocalSessions sessions;

    private record Callee(Uri clientRealm, Uri procedure) {
        @Override
        public String toString() {
            return procedure + " (" + clientRealm + ")";
        }
    }

    /** The limits for calls. */
    public record Limits(
            @Setting(key = "dynamic.calls.max", byDefault = "1000", min = "1", max = "10000000")
                    @Description(
                            "Maximum number of in-flight calls to dynamic authenticators and"
                                    + " authorizers, per realm. One procedure gets at most three quarters"
                                    + " of what the others leave.")
                    int maxInFlight,
            @Setting(key = "dynamic.timeout", byDefault = "5s", min = "1ms", max = "3h")
                    @Description("Timeout for dynamic authenticators and authorizers.")
                    Duration timeout) {
        public static final Limits DEFAULT = new Limits(1000, Duration.ofSeconds(5));
    }

    public AuthProcedureClient(Limits limits) {
        this.limits = limits;
    }

    public void setLimits(Limits newLimits) {
        limits = newLimits;
    }

    /** Binds the service that opens internal sessions. */
    public void connect(LocalSessions localSessions) {
        sessions = localSessions;
    }

    /** Unbinds the service and closes all internal sessions. */
    public void disconnect() {
        sessions = null;
        problems.replaceAll(ProblemKind.AUTH_PROCEDURE_FAILING, Map.of());
        sessionsByRealm.keySet().forEach(this::closeSession);
    }

    /** Closes the realm's internal session, if any. */
    public void closeSession(Uri realm) {
        LocalSession session = sessionsByRealm.remove(realm);
        if (session != null) {
            session.close();
        }
    }

    /**
     * Calls a procedure. Fails with {@link WampException}, which is {@code wamp.error.unavailable}
     * if too many calls are in flight or no session can be opened, or with {@link
     * java.util.concurrent.TimeoutException}.
     *
     * @param clientRealm the realm whose limit applies
     * @param realm the realm in which the procedure is registered
     */
    CompletionStage<Payload> call(
            Uri clientRealm, RealmSecurity realm, Uri procedure, Payload payload) {
        Limits currentLimits = limits;
        long timeoutMs = currentLimits.timeout().toMillis();
        var callee = new Callee(clientRealm, procedure);
        int own = inFlightByCallee.merge(callee, 1, Integer::sum) - 1;
        int free =
                currentLimits.maxInFlight()
                        - inFlightByRealm.merge(clientRealm, 1, Integer::sum)
                        + 1;
        // A procedure that does not answer must leave room for the others.
        if (own >= 3 * free) {
            release(callee);
            overloaded.increment();
            return unavailable(
                    "too many dynamic auth calls in flight (limit %d)"
                            .formatted(currentLimits.maxInFlight()));
        }
        requests.increment();
        LocalSession session = session(realm.uri());
        CompletableFuture<Payload> response =
                session == null
                        ? unavailable("no internal session is available for dynamic auth calls")
                        : call(session, realm, procedure, payload, timeoutMs);
        response.whenComplete((result, failure) -> release(callee));
        return response.copy()
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .whenComplete((result, failure) -> countFailure(failure));
    }

    /**
     * Decodes the arguments of a result, and charges them to the realm while the parser runs.
     *
     * @throws WampException if the realm has no room at present
     * @throws DecodeLimitException if the result is too large
     */
    static <T> T parse(Uri realm, Payload result, Function<List<Object>, T> parser) {
        try (DecodeBudget budget =
                NodeMemory.SHARED
                        .realm(realm)
                        .openDecodeBudget("a dynamic auth result", MAX_RESULT_BYTES)) {
            if (result.format() == null) {
                budget.charge(result.heapSize()); // the limit also applies to in-process callees
            }
            return parser.apply(result.decode(budget).args());
        } catch (DecodeLimitException e) {
            throw e.isTemporary() ? WampException.of(e) : e;
        }
    }

    private void release(Callee callee) {
        inFlightByCallee.computeIfPresent(callee, (key, count) -> count == 1 ? null : count - 1);
        inFlightByRealm.computeIfPresent(
                callee.clientRealm, (key, count) -> count == 1 ? null : count - 1);
    }

    /** Reports that a procedure has given a valid answer, which may be a denial. */
    void reportSuccess(Uri realm, Uri procedure) {
        problems.clear(ProblemKind.AUTH_PROCEDURE_FAILING, new Callee(realm, procedure).toString());
    }

    /** Reports a failure, and logs at most one per procedure per minute. */
    void reportFailure(Uri realm, Uri procedure, String message) {
        problems.reportFailure(
                ProblemKind.AUTH_PROCEDURE_FAILING,
                new Callee(realm, procedure).toString(),
                message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)));
        log.atWarn(procedure)
                .log("Dynamic auth procedure {} in realm {} failed; {}", procedure, realm, message);
    }

    private void countFailure(@Nullable Throwable failure) {
        if (failure != null) {
            errors.increment();
        }
    }

    private static <T> CompletableFuture<T> unavailable(String reason) {
        return CompletableFuture.failedFuture(
                new WampException(WampError.UNAVAILABLE, Payload.of(reason)));
    }

    private CompletableFuture<Payload> call(
            LocalSession session,
            RealmSecurity realm,
            Uri procedure,
            Payload payload,
            long timeoutMs) {
        Dict options =
                realm.rules().disabledFeatures().contains(Feature.CALL_TIMEOUT)
                        ? Dict.EMPTY
                        : Dict.of("timeout", timeoutMs);
        return session.call(procedure, options.with(RelayOptions.HAS_CREDENTIALS, true), payload)
                .toCompletableFuture();
    }

    private @Nullable LocalSession session(Uri realm) {
        LocalSessions localSessions = sessions;
        LocalSession cached = sessionsByRealm.get(realm);
        if (cached != null && cached.isOpen()) {
            return cached;
        }
        if (localSessions == null) {
            return null;
        }
        synchronized (sessionsByRealm) {
            sessionsByRealm.computeIfPresent(realm, (uri, known) -> known.isOpen() ? known : null);
            if (!sessionsByRealm.containsKey(realm)) {
                localSessions
                        .open(realm, RealmDirectory.AUTH_CALLER)
                        .ifPresent(opened -> sessionsByRealm.put(realm, opened));
            }
            return sessionsByRealm.get(realm);
        }
    }

    public void collect(MetricSource.Sink sink) {
        sink.counter(
                "patchbay_dynamic_auth_requests_total",
                "Calls to dynamic authenticators and authorizers",
                requests.sum());
        sink.counter(
                "patchbay_dynamic_auth_errors_total",
                "Dynamic auth calls that failed or timed out",
                errors.sum());
        sink.counter(
                "patchbay_dynamic_auth_overloaded_total",
                "Dynamic auth calls rejected because too many were in flight",
                overloaded.sum());
        sink.gauge("patchbay_dynamic_auth_in_flight", "Dynamic auth calls in flight", inFlight());
    }

    /** Returns the number of calls in flight. */
    public int inFlight() {
        return inFlightByRealm.values().stream().mapToInt(Integer::intValue).sum();
    }
}
