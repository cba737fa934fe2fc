package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.client.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.concurrent.Callable;

/** Tests that every way to present a password outside the WAMP handshake is throttled. */
class LoginThrottlingIT {
    private static final String THROTTLED = "patchbay_logins_throttled_total";
    private static final String REALMS =
            """
            [{"uri": "com.shop", "authmethods": ["password", "trust"],
              "groups": [{"name": "api_clients"}],
              "users": [
                {"username": "app", "groups": ["api_clients"], "password": "app secret",
                  "meta": {"redirect_uris": ["http://localhost/back"]}},
                {"username": "jane", "password": "correct horse"}],
              "sources": [
                {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "jane", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": "jane", "permissions": ["wamp.call"],
                "uri": "bondy.user.change_password"}]}]
            """;
    private static final String API =
            """
            {"id": "api", "realm_uri": "com.shop", "versions": {"1": {"base_path": "/api",
              "paths": {"/me": {"security": {"type": "basic"},
                "post": {"action": {"type": "static"}}}}}}}
            """;
    private static final String AUTHORIZE =
            "client_id=app&redirect_uri=http://localhost/back&response_type=code"
                    + "&code_challenge_method=S256&code_challenge="
                    + "c".repeat(43);

    @Test
    void throttlesGuessesOnEveryPath(@TempDir Path folder) throws Exception {
        try (RouterProcess router = RouterProcess.in(folder);
                HttpClient http = HttpClient.newHttpClient()) {
            Files.writeString(router.etc("realms.json"), REALMS);
            Files.writeString(router.etc("apis.json"), API);
            Files.writeString(
                    router.etc("io.patchbay.security.cfg"),
                    "login.failures.per.address.max = 0\nlogin.failures.per.authid.max = 1\n");
            Files.writeString(
                    router.etc("io.patchbay.identity.endpoints-shop.cfg"),
                    "realm = com.shop\nbase.path = /shop\n");
            router.start();
            String site = "http://127.0.0.1:" + router.port("http-public");
            String admin = "http://127.0.0.1:" + router.port("http-admin");
            String token = site + "/shop/oauth/token";
            String credentials = "grant_type=client_credentials";

            var paths = new LinkedHashMap<String, Callable<?>>();
            paths.put("gateway", () -> post(http, site + "/api/me", "a:guess", ""));
            paths.put("admin API", () -> post(http, admin + "/realms", "b:guess", ""));
            paths.put("console", () -> post(http, admin + "/login", "c:guess", ""));
            paths.put("client_secret_basic", () -> post(http, token, "d:guess", credentials));
            paths.put(
                    "client_secret_post",
                    () -> post(http, token, "", credentials + "&client_id=e&client_secret=guess"));
            paths.put(
                    "password grant",
                    () ->
                            post(
                                    http,
                                    token,
                                    "app:app secret",
                                    "grant_type=password&username=f&password=guess"));
            paths.put(
                    "login form",
                    () ->
                            post(
                                    http,
                                    site + "/shop/oauth/authorize",
                                    "",
                                    AUTHORIZE + "&username=g&password=guess"));
            try (Caller jane = Caller.join(router.port("rawsocket-default"), "com.shop", "jane")) {
                paths.put(
                        "change_password",
                        () ->
                                jane.call(
                                        "bondy.user.change_password",
                                        "com.shop",
                                        "jane",
                                        "new secret",
                                        "guess"));

                for (var path : paths.entrySet()) {
                    double before = router.metric(THROTTLED);
                    eventually()
                            .untilAsserted(
                                    () -> {
                                        Object response = path.getValue().call();
                                        assertThat(router.metric(THROTTLED))
                                                .as("%s: %s", path.getKey(), response)
                                                .isGreaterThan(before);
                                        if (response instanceof HttpResponse<?> answer) {
                                            assertThat(answer.statusCode())
                                                    .as(path.getKey())
                                                    .isEqualTo(429);
                                            assertThat(answer.headers().allValues("retry-after"))
                                                    .as(path.getKey())
                                                    .containsExactly("60");
                                        }
                                    });
                }
            }
        }
    }

    private static HttpResponse<String> post(HttpClient http, String uri, String basic, String form)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(uri)).POST(BodyPublishers.ofString(form));
        if (!form.isEmpty()) {
            request.header("content-type", "application/x-www-form-urlencoded");
        }
        if (!basic.isEmpty()) {
            request.header(
                    "authorization",
                    "Basic " + Base64.getEncoder().encodeToString(basic.getBytes(UTF_8)));
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
