package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Exchanges a browser's credentials for a ticket, which is split in two: the signature is an {@code
 * HttpOnly} cookie, and the rest is a CSRF token that the page sends in a header.
 *
 * <p>Neither part authenticates alone. Scripts cannot read the cookie, and other sites cannot send
 * the token. This also makes it harmless that browsers send the cookie to all ports of the host.
 *
 * <p>A ticket must be stored. If the store is unavailable, for example because the disk is full,
 * the browser gets a {@linkplain TemporaryLogins temporary login} instead. Thread-safe.
 */
final class BrowserLogin {
    static final String PATH = "/login";
    static final String TOKEN_HEADER = "x-csrf-token";

    private static final Duration LIFETIME = Duration.ofHours(8);
    private static final int DEVICE_ID_BYTES = 12;

    private final TemporaryLogins temporaryLogins = new TemporaryLogins(InstantSource.system());

    /** Returns whether a page sent the request and prompts for credentials itself. */
    static boolean isFromPage(HttpRequest request) {
        return request.headers().containsKey(TOKEN_HEADER);
    }

    /** Returns the credentials of the login, or empty unless the request has both parts. */
    Optional<HttpCredentials> credentials(HttpRequest request) {
        Optional<String> ticket = ticket(request);
        return ticket.flatMap(temporaryLogins::find)
                .or(() -> ticket.flatMap(HttpCredentials::token));
    }

    private static Optional<String> ticket(HttpRequest request) {
        List<String> token = request.header(TOKEN_HEADER);
        String signature = request.cookies().get(cookieName(request));
        return token.size() == 1 && signature != null
                ? Optional.of(token.getFirst() + "." + signature)
                : Optional.empty();
    }

    /** Issues a ticket for a new device, so that the user's other logins stay valid. */
    CompletionStage<HttpResponse> logIn(LocalSession session, HttpRequest request) {
        Map<String, Object> keywords =
                Map.of(
                        "expiry_time_secs",
                        LIFETIME.toSeconds(),
                        "allow_sso",
                        false,
                        "device_id",
                        "browser-" + RandomSecrets.base64Url(DEVICE_ID_BYTES));
        return call(session, "bondy.ticket.issue", Payload.of(List.of(), keywords))
                .thenApply(result -> result.decode(request.exchange().openDecodeBudget()))
                .thenApply(result -> Dict.copyOf((Map<?, ?>) result.args().getFirst()))
                .thenApply(
                        issued ->
                                loginResponse(
                                        request,
                                        session,
                                        issued.string("ticket", ""),
                                        issued.integer("expires_at", 0),
                                        LIFETIME))
                // Tenants must not displace the few temporary logins of the operators.
                .exceptionallyCompose(
                        failure ->
                                session.realm().equals(RealmDirectory.MASTER)
                                        ? logInTemporarily(request, session, failure)
                                        : CompletableFuture.failedStage(failure))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedStage(explain(failure, session)));
    }

    /** Adds the remedy to a denial, because nothing tells the user that a login is a ticket. */
    private static Throwable explain(Throwable failure, LocalSession session) {
        if (WampException.unwrap(failure) instanceof WampException denial
                && denial.error().equals(WampError.NOT_AUTHORIZED)) {
            return new AdminApiException(
                    403,
                    denial.error().toString(),
                    "%s; a login needs the methods password and ticket, and the grant that this command adds: patchbay grant add USER call,bondy.issue bondy.ticket. --realm %s"
                            .formatted(AdminApiException.of(denial).getMessage(), session.realm()));
        }
        return failure;
    }

    private CompletionStage<HttpResponse> logInTemporarily(
            HttpRequest request, LocalSession session, Throwable failure) {
        boolean isUnavailable =
                WampException.unwrap(failure) instanceof WampException e
                        && e.error().equals(WampError.UNAVAILABLE);
        // With a login cookie, the other credentials of the request have not been verified.
        Optional<HttpCredentials> verified =
                credentials(request).isEmpty() ? HttpCredentials.of(request) : Optional.empty();
        if (!isUnavailable || verified.isEmpty()) {
            return CompletableFuture.failedStage(failure);
        }
        TemporaryLogins.Login login = temporaryLogins.add(verified.get());
        return CompletableFuture.completedStage(
                loginResponse(
                        request,
                        session,
                        login.token(),
                        login.expiry().getEpochSecond(),
                        TemporaryLogins.LIFETIME));
    }

    private static HttpResponse loginResponse(
            HttpRequest request,
            LocalSession session,
            String ticket,
            long expiresAt,
            Duration lifetime) {
        int split = ticket.lastIndexOf('.');
        Map<String, Object> body =
                Map.of(
                        "authid",
                        session.identity().authid(),
                        "realm",
                        session.realm().toString(),
                        "csrf_token",
                        ticket.substring(0, split),
                        "expires_at",
                        expiresAt);
        return JsonResponse.of(200, body)
                .withHeader("cache-control", "no-store")
                .withHeader("set-cookie", cookie(request, ticket.substring(split + 1), lifetime));
    }

    /** Revokes the ticket and deletes the cookie. */
    CompletionStage<HttpResponse> logOut(LocalSession session, HttpRequest request) {
        String ticket =
                ticket(request).orElseThrow(() -> AdminApiException.missing("the login cookie"));
        HttpResponse loggedOut =
                HttpResponse.of(204).withHeader("set-cookie", cookie(request, "", Duration.ZERO));
        if (temporaryLogins.remove(ticket)) {
            return CompletableFuture.completedStage(loggedOut);
        }
        return call(session, "bondy.ticket.revoke", Payload.of(ticket))
                .thenApply(result -> loggedOut)
                // The revocation kills this session, possibly before the result arrives.
                .exceptionallyCompose(
                        failure ->
                                session.isOpen()
                                        ? CompletableFuture.failedStage(failure)
                                        : CompletableFuture.completedStage(loggedOut));
    }

    private static CompletionStage<Payload> call(
            LocalSession session, String procedure, Payload arguments) {
        return session.call(Uri.of(procedure), AdminApi.DEFAULT_CALL_OPTIONS, arguments);
    }

    private static String cookie(HttpRequest request, String value, Duration maxAge) {
        String secure = request.target().scheme().equals("https") ? "; Secure" : "";
        return "%s=%s; Max-Age=%s; Path=/; HttpOnly; SameSite=Strict%s"
                .formatted(cookieName(request), value, maxAge.toSeconds(), secure);
    }

    /** Includes the port, because routers on one host share the browser's cookies. */
    private static String cookieName(HttpRequest request) {
        return "patchbay_login_" + request.target().port();
    }
}
