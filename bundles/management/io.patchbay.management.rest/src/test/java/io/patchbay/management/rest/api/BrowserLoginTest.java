package io.patchbay.management.rest.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.json.Json;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests the login of a browser while no ticket can be stored. */
class BrowserLoginTest {
    private static final HttpRequest WITH_PASSWORD =
            request(Map.of("authorization", List.of("Basic YWRtaW46c2VjcmV0")));

    private final BrowserLogin login = new BrowserLogin();
    private Instant now = Instant.EPOCH;

    private static HttpRequest request(Map<String, List<String>> headers) {
        var target = new TargetUri("http", "localhost", 18081, "/login", "");
        return new HttpRequest(
                "POST",
                target,
                "/login",
                Map.of(),
                headers,
                new byte[0],
                TestClient.local(),
                HttpExchange.NONE);
    }

    private static HttpRequest request(String cookie, String token) {
        return request(Map.of("cookie", List.of(cookie), "x-csrf-token", List.of(token)));
    }

    private static LocalSession sessionFailingWith(Uri error) {
        InvocationHandler handler =
                (proxy, method, arguments) ->
                        switch (method.getName()) {
                            case "identity" -> Identity.ofUser("admin", "password");
                            case "realm" -> RealmDirectory.MASTER;
                            default ->
                                    CompletableFuture.failedStage(
                                            new WampException(error, Payload.EMPTY));
                        };
        return (LocalSession)
                Proxy.newProxyInstance(
                        LocalSession.class.getClassLoader(),
                        new Class<?>[] {LocalSession.class},
                        handler);
    }

    @Test
    void temporaryLoginNeedsCookieAndTokenUntilLogout() throws Exception {
        LocalSession session = sessionFailingWith(WampError.UNAVAILABLE);

        HttpResponse response = login.logIn(session, WITH_PASSWORD).toCompletableFuture().join();

        String token = (String) ((Map<?, ?>) Json.read(response.body())).get("csrf_token");
        String cookie = response.headers().get("set-cookie").getFirst().split(";")[0];
        assertThat(login.credentials(request(cookie, token)))
                .isEqualTo(HttpCredentials.of(WITH_PASSWORD));
        assertThat(login.credentials(request(cookie, "other"))).isEmpty();
        assertThat(login.credentials(request(cookie + "x", token))).isEmpty();
        assertThat(login.logOut(session, request(cookie, token))).isCompleted();
        assertThat(login.credentials(request(cookie, token))).isEmpty();
    }

    @Test
    void refusesUserWithoutPermissionForTickets() {
        assertThat(login.logIn(sessionFailingWith(WampError.NOT_AUTHORIZED), WITH_PASSWORD))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining(
                        "grant add USER call,bondy.issue bondy.ticket. --realm com.leapsight.bondy");
    }

    @Test
    void temporaryLoginsAreBoundedInNumberAndTime() {
        var logins = new TemporaryLogins(() -> now);
        String oldest = logins.add(HttpCredentials.ANONYMOUS).token();
        String newest = oldest;
        for (int i = 0; i < TemporaryLogins.CAPACITY; i++) {
            newest = logins.add(HttpCredentials.ANONYMOUS).token();
        }

        assertThat(logins.find(oldest)).isEmpty();
        assertThat(logins.find(newest)).isPresent();
        now = now.plus(TemporaryLogins.LIFETIME);
        assertThat(logins.find(newest)).isEmpty();
    }
}
