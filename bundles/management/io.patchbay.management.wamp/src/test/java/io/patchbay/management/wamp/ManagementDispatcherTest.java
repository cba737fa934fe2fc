package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.ofSession;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

class ManagementDispatcherTest {
    private static final Uri ACME = Uri.of("com.acme");

    /** A session registry that contains only the caller. */
    private record StubSessions(Session caller) implements LocalSessions {
        @Override
        public Optional<Session> find(Uri realm, long id) {
            return Optional.of(caller).filter(known -> known.id() == id);
        }

        @Override
        public CompletionStage<LocalSession> join(
                Uri realm,
                Dict hello,
                String response,
                ConnectionInfo connection,
                Optional<EventLoopExecutor> loop) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<LocalSession> open(Uri realm, Identity identity) {
            return Optional.empty();
        }

        @Override
        public ListenerRegistration watch(RealmListener listener) {
            return () -> {};
        }

        @Override
        public void reportFailedLogin(
                Uri realm, String method, ConnectionInfo connection, String reason) {}

        @Override
        public boolean isServing(Uri realm) {
            return true;
        }

        @Override
        public OptionalLong generation(Uri realm) {
            return OptionalLong.of(0);
        }
    }

    private final ProcedureRegistry registry = new ProcedureRegistry();
    private Executor queue = Runnable::run;

    ManagementDispatcherTest() {
        Parameter a = required("a", STRING);
        ManagementProcedure.Handler echo = ManagementDispatcherTest::echo;
        registry.add(
                () ->
                        List.of(
                                ofSession("own.get", "Echo", a).readOnly().handledBy(echo),
                                inRealm("some.get", "Echo", a, optional("b", STRING))
                                        .readOnly()
                                        .handledBy(echo),
                                onMaster("all.get", "Echo", a).readOnly().handledBy(echo),
                                inRealm("some.fail", "Fail")
                                        .handledBy(call -> throwInternalError())),
                Map.of());
    }

    private static CompletionStage<Payload> echo(ManagementCall call) {
        return CompletableFuture.completedStage(
                Payload.of(
                        call.realm().toString(),
                        call.stringArg("a"),
                        call.has("b") ? call.stringArg("b") : ""));
    }

    private static CompletionStage<Payload> throwInternalError() {
        throw new IllegalStateException("a secret of the router");
    }

    private static StubCaller caller(Uri realm, String role) {
        return new StubCaller(
                realm, new Identity("joe", role, "test", "test", Dict.EMPTY), "denied");
    }

    private CompletableFuture<Payload> call(Session caller, String uri, Object... args) {
        return call(caller, Map.of("procedure", uri, "caller", StubCaller.ID), Payload.of(args));
    }

    private CompletableFuture<Payload> call(
            Session caller, Map<String, Object> details, Payload payload) {
        return dispatcher(caller)
                .dispatch(caller.realm(), Dict.of(details), payload)
                .toCompletableFuture();
    }

    private ManagementDispatcher dispatcher(Session caller) {
        return new ManagementDispatcher(
                new StubSessions(caller),
                registry,
                (realm, client, bytes, work) -> CompletableFuture.runAsync(work, queue),
                Optional::empty);
    }

    private static WampException failure(CompletableFuture<Payload> response) {
        try {
            throw new AssertionError("expected a failure but got " + response.join());
        } catch (CompletionException e) {
            return (WampException) e.getCause();
        }
    }

    private static void assertRejected(CompletableFuture<Payload> response, String error) {
        assertThat(failure(response).error()).hasToString(error);
    }

    @Test
    void defaultsToRealmOfSession() {
        assertThat(call(caller(ACME, "ops"), "bondy.some.get", "x").join().args())
                .containsExactly("com.acme", "x", "");
        assertThat(call(caller(ACME, "ops"), "bondy.some.get", "COM.Acme", "x", "y").join().args())
                .containsExactly("com.acme", "x", "y");
        assertThat(
                        call(caller(RealmDirectory.MASTER, "ops"), "bondy.some.get", "com.b", "x")
                                .join()
                                .args())
                .containsExactly("com.b", "x", "");
        assertThat(call(caller(ACME, "ops"), "bondy.own.get", "x").join().args())
                .containsExactly("com.acme", "x", "");
    }

    @Test
    void requiresMasterRealmToManageOtherRealms() {
        assertRejected(
                call(caller(ACME, "ops"), "bondy.some.get", "com.b", "x"),
                "wamp.error.not_authorized");
        assertRejected(
                call(caller(ACME, "ops"), "bondy.all.get", "x"), "wamp.error.not_authorized");
        assertThat(call(caller(RealmDirectory.MASTER, "ops"), "bondy.all.get", "x")).isCompleted();
    }

    @Test
    void restrictsAnonymousClientsToSessionScope() {
        assertRejected(
                call(caller(ACME, "anonymous"), "bondy.some.get", "x"),
                "wamp.error.not_authorized");
        assertRejected(
                call(caller(RealmDirectory.MASTER, "anonymous"), "bondy.all.get", "x"),
                "wamp.error.not_authorized");
        assertThat(call(caller(ACME, "anonymous"), "bondy.own.get", "x")).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({
        "bondy.nothing, wamp.error.no_such_procedure, ",
        "bondy.own.get, bondy.error.missing_required_value, a",
        "bondy.some.get, bondy.error.missing_required_value, a"
    })
    void reportsMissingProcedureOrArgument(String uri, String error, String field) {
        WampException failure = failure(call(caller(ACME, "ops"), uri));

        assertThat(failure.error()).hasToString(error);
        assertThat(failure.payload().kwargs().get("field")).isEqualTo(field);
    }

    @Test
    void rejectsExtraArguments() {
        assertRejected(
                call(caller(ACME, "ops"), "bondy.own.get", "x", "y"),
                "wamp.error.invalid_argument");
        assertRejected(
                call(caller(ACME, "ops"), "bondy.some.get", "com.acme", "x", "y", "z"),
                "wamp.error.invalid_argument");
        assertRejected(
                call(caller(ACME, "ops"), "bondy.some.get", 7L, "x"),
                "bondy.error.invalid_datatype");
    }

    @Test
    void deniesAliasesOfDeniedProcedure() {
        var denied =
                new StubCaller(
                        ACME, new Identity("joe", "ops", "test", "test", Dict.EMPTY), "some.get");

        assertRejected(call(denied, "com.bondy.some.get", "x"), "wamp.error.not_authorized");
        assertRejected(call(denied, "bondy.security.find_some", "x"), "wamp.error.not_authorized");
    }

    @Test
    void rejectsCallFromClosedSession() {
        Map<String, Object> details =
                Map.of("procedure", "bondy.own.get", "caller", StubCaller.ID + 1);

        assertRejected(
                call(caller(ACME, "ops"), details, Payload.of("x")), "bondy.error.not_in_session");
    }

    @Test
    void hidesInternalErrorDetails() {
        WampException failure = failure(call(caller(ACME, "ops"), "bondy.some.fail"));

        assertThat(failure.error()).hasToString("bondy.error.internal_error");
        assertThat(failure.payload().toString()).doesNotContain("secret");
    }

    @Test
    void rejectsUnauthorizedAndOversizedCallsBeforeQueueing() {
        var queued = new ArrayList<Runnable>();
        queue = queued::add;

        assertRejected(
                call(caller(ACME, "anonymous"), "bondy.some.get", "x"),
                "wamp.error.not_authorized");
        assertRejected(
                call(caller(ACME, "ops"), "bondy.all.get", "x"), "wamp.error.not_authorized");
        assertRejected(
                call(caller(ACME, "ops"), "bondy.some.get", Collections.nCopies(100_000, Map.of())),
                "wamp.error.payload_size_exceeded");
        assertThat(queued).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"bondy.own.get, true", "bondy.some.get, true", "bondy.all.get, false"})
    void limitsArgumentsByScope(String uri, boolean isLimited) {
        Session administrator = caller(RealmDirectory.MASTER, "ops");
        Map<String, Object> details = Map.of("procedure", uri, "caller", StubCaller.ID);
        Object deep = Stream.<Object>iterate(1, List::of).skip(32).findFirst().orElseThrow();
        Map<String, Object> wide = Map.of("k", Collections.nCopies(4_997, 1));
        Map<String, Object> widest = Map.of("k", Collections.nCopies(4_996, 1));

        assertThat(call(administrator, details, Payload.of(List.of("x"), widest))).isCompleted();
        for (Payload payload :
                List.of(
                        Payload.of("x".repeat(300_000)),
                        Payload.of(List.of("x"), wide),
                        Payload.of(List.of("x"), Map.of("k", deep)))) {
            if (isLimited) {
                assertRejected(call(administrator, details, payload), "bondy.error.invalid_data");
            } else {
                assertThat(call(administrator, details, payload)).isCompleted();
            }
        }
    }

    @Test
    void servesOtherClientsWhileOneFillsTheQueueWithLargeCalls() {
        var gate = new CompletableFuture<Void>();
        try (var executor = new ManagementExecutor()) {
            executor.submit(ACME, "eve", 0, gate::join);
            List<CompletableFuture<Void>> flood =
                    Stream.generate(
                                    () ->
                                            executor.submit(ACME, "eve", 1 << 20, () -> {})
                                                    .toCompletableFuture())
                            .limit(10)
                            .toList();
            var administrator =
                    executor.submit(ACME, "ann", 1 << 20, () -> {}).toCompletableFuture();

            gate.complete(null);

            administrator.join();
            assertThat(flood).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(4);
        }
    }

    @Test
    void auditsRemovalWithoutEffectAsUnchanged() {
        Payload result = Payload.of(List.of(), Map.of("changed", false, "message", "no grant"));
        registry.add(
                () ->
                        List.of(
                                inRealm("some.revoke", "Revoke")
                                        .handledBy(
                                                call -> CompletableFuture.completedStage(result))),
                Map.of());
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER_NAME);
        logger.addAppender(log);

        call(caller(ACME, "ops"), "bondy.some.revoke").join();
        logger.detachAppender(log);

        assertThat(log.list.getFirst().getFormattedMessage()).contains("\"outcome\":\"unchanged\"");
    }

    @Test
    void movesExcessAuditEntriesOfTenantToOverflowLog() {
        var procedure =
                inRealm("some.set", "Set")
                        .handledBy(call -> CompletableFuture.completedStage(Payload.EMPTY));
        registry.add(() -> List.of(procedure), Map.of());
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER_NAME);
        logger.addAppender(log);

        ManagementDispatcher dispatcher = dispatcher(caller(ACME, "ops"));
        Dict details = Dict.of("procedure", "bondy.some.set").with("caller", StubCaller.ID);
        for (int i = 0; i < 100; i++) {
            dispatcher.dispatch(ACME, details, Payload.EMPTY).toCompletableFuture().join();
        }
        logger.detachAppender(log);

        assertThat(log.list)
                .hasSize(100)
                .filteredOn(event -> event.getLoggerName().equals(AuditLog.LOGGER_NAME))
                .hasSize(60);
    }

    @Test
    void auditsOnlyChangesWithBoundedValuesAndTheActualCaller() {
        registry.add(
                () ->
                        List.of(
                                inRealm(
                                                "some.set",
                                                "Set",
                                                required("authid", STRING),
                                                required("data", OBJECT))
                                        .handledBy(
                                                call ->
                                                        CompletableFuture.completedStage(
                                                                Payload.EMPTY))),
                Map.of());
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        var logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER_NAME);
        logger.addAppender(log);
        Map<String, Object> data =
                Map.of(
                        "authid",
                        "other",
                        "name",
                        "\n" + "😀".repeat(100_000),
                        "groups",
                        Collections.nCopies(4_000, ""));

        call(caller(ACME, "anonymous"), "bondy.some.set", "ann", data);
        call(caller(ACME, "ops"), "bondy.some.set");
        call(caller(ACME, "ops"), "bondy.some.fail");
        call(caller(ACME, "ops"), "bondy.some.set", "ann", data).join();
        logger.detachAppender(log);

        assertThat(log.list).hasSize(1);
        assertThat(log.list.getFirst().getFormattedMessage())
                .contains("\"authid\":\"joe\"", "\"target_authid\":\"ann\"")
                .doesNotContain("\n")
                .hasSizeLessThan(10_000);
    }
}
