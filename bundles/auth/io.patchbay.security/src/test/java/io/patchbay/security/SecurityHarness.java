package io.patchbay.security;

import static io.patchbay.security.LoginFixture.fail;
import static io.patchbay.security.LoginFixture.rejection;

import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.auth.ticket.TicketIssuer;
import io.patchbay.auth.ticket.TicketProcedures;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.SessionCloser;
import io.patchbay.security.password.DummyPasswordRecords;
import io.patchbay.security.procedure.SecurityProcedures;
import io.patchbay.security.realm.TokenSessionCloser;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.session.SessionTerminator;
import io.patchbay.spi.token.FederatedLogins.Login;
import io.patchbay.spi.token.FederatedLogins.ProviderSession;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The security services of one node, with a manual clock and a session table in place of the core.
 */
final class SecurityHarness implements SessionTerminator, AutoCloseable {
    final RealmFixture realms;
    final TokenFixture issuers;
    final TicketIssuer tickets;
    final OAuthTokenIssuer tokens;
    final TokenSessionCloser tokenCloser;
    final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    volatile Instant now = Instant.ofEpochSecond(1_700_000_000);

    private final LoginFixture fixture = new LoginFixture(LoginService.ThrottleSettings.DEFAULT);
    private final OperationExecutor executor;
    private final SessionCloser closer;
    private final LoginService logins;
    private final Map<String, ManagementProcedure> procedures = new HashMap<>();
    private long lastSessionId;

    AuthorizerPlugins plugins = (session, action, uri, match) -> null;

    SecurityHarness(String json) {
        realms = new RealmFixture(json, fixture);
        executor = new OperationExecutor(realms.repository());
        var directory = realms.directory();
        issuers = new TokenFixture(realms, executor, () -> now);
        tickets = issuers.tickets;
        tokens = issuers.tokens;
        logins =
                new LoginService(
                        fixture.hashExecutor(),
                        new DynamicAuthenticator(fixture.procedureClient()),
                        (realm, kind, token) ->
                                CompletableFuture.completedStage(
                                        kind == TokenKind.TICKET
                                                ? issuers.ticketHolder(realm, token)
                                                : issuers.tokenHolder(realm, token)),
                        new DummyPasswordRecords(new byte[] {1}),
                        (realm, owner, password) -> {},
                        (realm, username) -> {},
                        LoginService.ThrottleSettings.DEFAULT,
                        () -> 0);
        Stream.of(
                        SecurityProcedures.all(
                                executor,
                                new RealmPasswordHasher(fixture.hashExecutor()),
                                logins::throttle,
                                directory,
                                () -> plugins),
                        new TicketProcedures(tickets).procedures(),
                        tokens.procedures())
                .flatMap(Collection::stream)
                .forEach(procedure -> procedures.put(procedure.operation().name(), procedure));
        closer = new SessionCloser(directory, realms.repository());
        executor.addListener(closer);
        closer.setTerminator(this);
        tokenCloser = new TokenSessionCloser(directory, realms.repository(), () -> now);
        tokenCloser.setTerminator(this);
        realms.repository().listen(tokenCloser::onCommit);
        settle();
    }

    private record TestSession(long id, Uri realm, Identity identity, RealmFixture realms)
            implements Session {
        @Override
        public DecodeBudget openDecodeBudget(long limit) {
            return new DecodeBudget(limit);
        }

        @Override
        public ConnectionInfo connection() {
            return TestClient.local();
        }

        @Override
        public AccountPermissions permissions() {
            return realms.security(realm.toString()).permissions(identity);
        }
    }

    static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    LoginAttempt begin(Uri realm, String authid) {
        return logins.begin(realms.security(realm.toString()), authid, TestClient.local());
    }

    /** Logs in by {@code password}, {@code trust}, {@code ticket} or {@code oauth2}. */
    Optional<Session> login(Uri realm, String authid, String method, String secret) {
        LoginAttempt attempt = begin(realm, authid);
        if (!attempt.allowsMethod(method) || rejection(attempt, method).isPresent()) {
            return Optional.empty();
        }
        Principal principal = done(attempt.principal(method, 0, Dict.EMPTY));
        Optional<Identity> proven =
                switch (method) {
                    case "ticket" -> done(principal.verifyToken(TokenKind.TICKET, secret, method));
                    case "oauth2" ->
                            done(principal.verifyToken(TokenKind.ACCESS_TOKEN, secret, method));
                    default ->
                            Optional.of(principal.identity(method))
                                    .filter(
                                            identity ->
                                                    method.equals("trust")
                                                            || done(
                                                                    principal.verifyPassword(
                                                                            secret)));
                };
        if (proven.isEmpty()) {
            fail(attempt, method);
        }
        return proven.flatMap(identity -> join(realm, attempt, identity));
    }

    Optional<Session> join(Uri realm, LoginAttempt attempt, Identity proven) {
        return attempt.authorizeJoin(proven, Dict.EMPTY) instanceof JoinDecision.Admitted admitted
                        && attempt.confirmJoin(admitted.identity())
                ? Optional.of(open(realm, admitted.identity()))
                : Optional.empty();
    }

    /** Opens a session without a login. */
    Session open(Uri realm, Identity identity) {
        var session = new TestSession(++lastSessionId, realm, identity, realms);
        sessions.add(session);
        return session;
    }

    void remove(RecordId id) {
        done(executor.execute((transaction, events) -> transaction.remove(id)));
    }

    Set<String> procedureNames() {
        return procedures.keySet();
    }

    /** Calls a procedure on the caller's realm, and returns empty if the call is rejected. */
    Optional<Payload> call(Session caller, String name, Map<String, Object> arguments) {
        var call =
                new ManagementCall(
                        caller,
                        caller.realm(),
                        arguments,
                        name.equals("ticket.issue") ? arguments : Map.of());
        try {
            return Optional.of(done(procedures.get(name).handler().handle(call)));
        } catch (WampException | CompletionException e) {
            if (WampException.unwrap(e) instanceof WampException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Logs a new browser in for 900 seconds, and returns its ticket. */
    String browserLogin(Uri realm, String authid, String... roles) {
        var login = new Login(authid, List.of(roles), 900, new ProviderSession("work", "id"));
        return done(tickets.issueFederated(realm, login, "")).token();
    }

    Optional<String> issueTicket(Session caller, Map<String, Object> options) {
        return call(caller, "ticket.issue", options)
                .map(Payload::args)
                .map(List::getFirst)
                .map(result -> (String) ((Map<?, ?>) result).get("ticket"));
    }

    /** Waits for the follow-up operations and closes the sessions with invalid tokens. */
    void settle() {
        done(executor.execute((transaction, events) -> {}));
        tokenCloser.sweep();
        closer.sweep();
    }

    @Override
    public int terminate(Uri realm, Predicate<Session> filter, Uri reason, String message) {
        List<Session> killed =
                sessions.stream()
                        .filter(session -> session.realm().equals(realm) && filter.test(session))
                        .toList();
        killed.forEach(sessions::remove);
        return killed.size();
    }

    @Override
    public void close() {
        issuers.close();
        executor.close();
        fixture.hashExecutor().close();
    }
}
