package io.patchbay.itests.interop;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.CookieManager;
import java.net.CookiePolicy;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tests the OpenID Connect browser login against a certified provider implementation, and the
 * authorization server against a certified client.
 */
class OpenIdIT {
    private static final Pattern ACTION = Pattern.compile("action=\"([^\"]+)\"");
    private static final String REALMS =
            """
            [{ "uri": "com.shop", "authmethods": ["cookie"], "groups": [{ "name": "staff" }],
              "info": { "oidc_providers": { "test": {
                "issuer": "%s", "client_id": "patchbay", "client_secret": "known to both",
                "allow_unsafe_http": true } } },
              "sources": [{ "usernames": "all", "authmethod": "cookie", "cidr": "127.0.0.0/8" }] },
             { "uri": "com.office", "authmethods": ["password", "oauth2"],
              "groups": [{ "name": "api_clients" }, { "name": "resource_owners" },
                { "name": "staff" }, { "name": "admins" }],
              "users": [
                { "username": "service", "password": "a secret+of the service",
                  "groups": ["api_clients"] },
                { "username": "app", "groups": ["api_clients"], "meta": {
                  "token_endpoint_auth_method": "none",
                  "redirect_uris": ["https://app.test/back"] } },
                { "username": "jane", "password": "password of jane",
                  "groups": ["resource_owners", "staff", "admins"] }],
              "sources": [
                { "usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8" }] }]
            """;

    /** An API that requires an OIDC login. */
    private static final String API =
            """
            { "id": "com.shop.api", "realm_uri": "com.shop", "versions": { "1": {
                "base_path": "/api", "paths": { "/me": {
                  "security": { "type": "oidc" },
                  "get": { "action": { "type": "static" },
                    "response": { "on_result": { "body": "{{security.authid}} reads" } } },
                  "post": { "action": { "type": "static" },
                    "response": { "on_result": { "body": "{{security.authid}} writes" } } } } } } } }
            """;

    /** A script that sends HELLO over a WebSocket and resolves to the router's response. */
    private static final String HELLO_SCRIPT =
            """
            new Promise(done => {
                const socket = new WebSocket('ws://' + location.host + '/ws', 'wamp.2.json');
                const hello = [1, 'com.shop', { roles: { caller: {} }, authmethods: ['cookie'] }];
                socket.onopen = () => socket.send(JSON.stringify(hello));
                socket.onmessage = event => { socket.close(); done(event.data); };
            })
            """;

    @TempDir private static Path folder;

    private static RunningRouter router;
    private static Process provider;
    private static String site;
    private static String issuer;

    private final CookieManager cookies = new CookieManager(null, CookiePolicy.ACCEPT_ALL);
    private final HttpClient browser = HttpClient.newBuilder().cookieHandler(cookies).build();

    @BeforeAll
    static void start() throws Exception {
        String node = Runtimes.node();
        // Present at startup, so that the endpoints are mounted once the router is ready.
        Files.writeString(
                Files.createDirectories(folder.resolve("etc"))
                        .resolve("io.patchbay.identity.endpoints-office.cfg"),
                "realm = com.office\nlistener = tls\nbase.path = /office\n");
        router = RunningRouter.start(folder, TestCertificate.create(folder, "localhost"));
        site = "http://127.0.0.1:" + router.port("http-public");
        provider =
                new ProcessBuilder(
                                node, "src/test/js/openid.mjs", site + "/shop/oidc/test/callback")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        issuer = provider.inputReader(UTF_8).readLine();
        Path etc = folder.resolve("etc");
        Files.writeString(etc.resolve("apis.json"), API);
        // The existing realms stay, because an edit that deletes one waits for a confirmation.
        Path realms = etc.resolve("realms.json");
        String added = REALMS.formatted(issuer).strip();
        String existing = Files.readString(realms).strip();
        Files.writeString(
                realms, added.substring(0, added.length() - 1) + "," + existing.substring(1));
        Files.writeString(
                etc.resolve("io.patchbay.identity.endpoints-shop.cfg"),
                "realm = com.shop\ntype = oidc\nbase.path = /shop\n");
        try (HttpClient client = HttpClient.newHttpClient()) {
            await().until(() -> get(client, site + "/shop/oidc/login").statusCode() == 303);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        if (provider != null) {
            provider.getOutputStream().close();
        }
        if (router != null) {
            router.close();
        }
    }

    @Test
    void openIdClientWorksFromDiscoveryUrlWithItsDefaults() throws Exception {
        String office = "https://127.0.0.1:" + router.port("http-tls") + "/office";
        Path output = folder.resolve("oauth-client.log");
        var command =
                new ProcessBuilder(Runtimes.node(), "src/test/js/oauth-client.mjs", office)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        command.environment().put("NODE_EXTRA_CA_CERTS", router.certificate().toString());

        Process client = command.start();
        try {
            assertThat(client.waitFor(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(client.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            client.destroyForcibly();
        }
    }

    private static HttpResponse<String> get(HttpClient client, String uri)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(uri)).build(), BodyHandlers.ofString());
    }

    /** Follows redirects until a page is returned or the next location is the post-login page. */
    private HttpResponse<String> followRedirects(HttpResponse<String> response) throws Exception {
        HttpResponse<String> current = response;
        while (current.statusCode() == 303 || current.statusCode() == 302) {
            String location = current.headers().firstValue("location").orElseThrow();
            URI next = current.uri().resolve(location);
            if (next.getPath().equals("/welcome")) {
                return current;
            }
            current = get(browser, next.toString());
        }
        return current;
    }

    /** Submits the form on a page of the provider. */
    private HttpResponse<String> submit(HttpResponse<String> page, String form) throws Exception {
        Matcher action = ACTION.matcher(page.body());
        assertThat(action.find()).as(page.body()).isTrue();
        var request =
                HttpRequest.newBuilder(page.uri().resolve(action.group(1)))
                        .header("content-type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form))
                        .build();
        return followRedirects(browser.send(request, BodyHandlers.ofString()));
    }

    private HttpResponse<String> login(String user) throws Exception {
        HttpResponse<String> response =
                followRedirects(get(browser, site + "/shop/oidc/login?redirect_uri=%2Fwelcome"));
        HttpResponse<String> consent =
                submit(response, "prompt=login&login=" + user + "&password=anything");
        return submit(consent, "prompt=consent");
    }

    /** Sends HELLO over a WebSocket with the browser's cookies and returns the response. */
    private String joinWithCookies() throws Exception {
        String header =
                cookies.getCookieStore().getCookies().stream()
                        .map(cookie -> cookie.getName() + "=" + cookie.getValue())
                        .collect(Collectors.joining("; "));
        var reply = new CompletableFuture<String>();
        var listener =
                new WebSocket.Listener() {
                    private final StringBuilder text = new StringBuilder();

                    @Override
                    public CompletionStage<?> onText(
                            WebSocket socket, CharSequence data, boolean isLast) {
                        text.append(data);
                        if (isLast) {
                            reply.complete(text.toString());
                        }
                        return WebSocket.Listener.super.onText(socket, data, isLast);
                    }
                };
        WebSocket socket =
                browser.newWebSocketBuilder()
                        .subprotocols("wamp.2.json")
                        .header("cookie", header)
                        .buildAsync(URI.create(router.url(Transport.WEBSOCKET)), listener)
                        .get(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS);
        socket.sendText(
                "[1,\"com.shop\",{\"roles\":{\"caller\":{}},\"authmethods\":[\"cookie\"]}]", true);
        try {
            return reply.get(Timeouts.WAIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            socket.abort();
        }
    }

    private HttpCookie cookie(String name) {
        return cookies.getCookieStore().getCookies().stream()
                .filter(cookie -> cookie.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void providerLoginAuthenticatesUntilLogout() throws Exception {
        HttpResponse<String> response = login("jane");

        assertThat(response.headers().firstValue("location")).contains("/welcome");
        assertThat(cookie("bondy_ticket_com.shop").isHttpOnly()).isTrue();
        assertThat(cookie("bondy_ticket_com.shop").getMaxAge()).isEqualTo(3600);
        assertThat(cookie("bondy_csrf_com.shop").isHttpOnly()).isFalse();
        assertThat(joinWithCookies())
                .startsWith("[2,")
                .contains("\"authid\":\"" + issuer + "#jane\"", "\"authrole\":\"staff\"");

        String ticket = cookie("bondy_ticket_com.shop").getValue();
        HttpRequest.Builder logout =
                HttpRequest.newBuilder(URI.create(site + "/shop/oidc/logout"))
                        .POST(HttpRequest.BodyPublishers.noBody());
        assertThat(browser.send(logout.build(), BodyHandlers.ofString()).statusCode())
                .as("logout without a CSRF token")
                .isEqualTo(403);
        logout.header("x-csrf-token", cookie("bondy_csrf_com.shop").getValue());
        assertThat(browser.send(logout.build(), BodyHandlers.ofString()).statusCode())
                .isEqualTo(303);
        cookies.getCookieStore()
                .add(URI.create(site), new HttpCookie("bondy_ticket_com.shop", ticket));
        assertThat(joinWithCookies()).startsWith("[3,");
    }

    @Test
    void replacesExpiredCookieOnlyThroughLoginPage() throws Exception {
        login("jane");
        // A browser drops the cookie when its ticket expires.
        cookies.getCookieStore().remove(URI.create(site), cookie("bondy_ticket_com.shop"));
        assertThat(joinWithCookies()).startsWith("[3,");

        HttpResponse<String> response =
                followRedirects(get(browser, site + "/shop/oidc/login?redirect_uri=%2Fwelcome"));

        assertThat(response.headers().firstValue("location")).as("no prompt").contains("/welcome");
        assertThat(joinWithCookies()).startsWith("[2,");
    }

    /**
     * Uses a real browser, because browsers decide how cookies, forms and redirects behave across
     * origins.
     */
    @Test
    void logsInWithRealBrowser(@TempDir Path profile) {
        try (Browser chromium = Browser.start(profile)) {
            chromium.open(site + "/shop/oidc/login?redirect_uri=%2Fapi%2Fme");
            String firstTab = text(chromium, "location.href");
            chromium.open(site + "/shop/oidc/login?redirect_uri=%2Fsecond");
            chromium.open(firstTab);
            chromium.await("document.querySelector('input[name=login]')");
            chromium.evaluate(
                    """
                    document.querySelector('input[name=login]').value = 'jane';
                    document.querySelector('input[name=password]').value = 'anything';
                    document.querySelector('button[type=submit]').click();
                    """);
            chromium.await("document.querySelector('input[name=prompt][value=consent]')");
            chromium.evaluate("document.querySelector('button[type=submit]').click()");
            chromium.await("location.pathname === '/api/me'");

            assertThat(text(chromium, "document.body.innerText")).contains("jane reads");
            assertThat(text(chromium, "document.cookie"))
                    .contains("bondy_csrf_com.shop")
                    .doesNotContain("bondy_ticket");
            assertThat(text(chromium, HELLO_SCRIPT))
                    .startsWith("[2,")
                    .contains("\"authid\":\"" + issuer + "#jane\"");
            assertThat(text(chromium, post("/api/me", "''"))).startsWith("403");
            String token = "document.cookie.match(/bondy_csrf_com.shop=([^;]+)/)[1]";
            assertThat(text(chromium, post("/api/me", token)))
                    .isEqualTo("200 \"" + issuer + "#jane writes\"");

            chromium.open(site + "/shop/oidc/logout?redirect_uri=%2Fapi%2Fme%3Fbye");
            assertThat(text(chromium, "location.href"))
                    .startsWith(issuer)
                    .contains("id_token_hint=");
            chromium.evaluate("document.querySelector('button[name=logout]').click()");
            chromium.await("location.search === '?bye'");
            assertThat(text(chromium, HELLO_SCRIPT)).startsWith("[3,");
        }
    }

    private static String text(Browser browser, String expression) {
        return browser.evaluate(expression).asText();
    }

    /** Returns a script that sends a POST request and resolves to its status and body. */
    private static String post(String path, String token) {
        return """
        fetch('%s', { method: 'POST', redirect: 'manual', headers: { 'x-csrf-token': %s } })
            .then(async answer => answer.status + ' ' + await answer.text())
        """
                .formatted(path, token);
    }

    @Test
    void rejectsUserWithoutRole() throws Exception {
        HttpResponse<String> response = login("tom");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("no account or role");
    }

    @Test
    void rejectsCallbackWithUnknownState() throws Exception {
        HttpResponse<String> response =
                get(browser, site + "/shop/oidc/test/callback?code=stolen&state=made-up");

        assertThat(response.statusCode()).isEqualTo(403);
    }
}
