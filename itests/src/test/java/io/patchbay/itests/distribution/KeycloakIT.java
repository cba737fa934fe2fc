package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.Ports;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the Keycloak section of {@code docs/guides/gateway-security.md}. Needs curl. */
@Tag("extended")
class KeycloakIT {
    private static final Path PAGE = Path.of("../distribution/docs/guides/gateway-security.md");
    private static final String REALM = "com.example.portal";
    private static final String REALMS =
            """
            [{"uri": "com.example.portal", "authmethods": ["cookie", "jwt"],
              "groups": [{"name": "clerks"}], "info": {"oidc_providers": {"keycloak": %s}},
              "sources": [{"usernames": "all", "authmethod": "cookie", "cidr": "127.0.0.0/8"},
                          {"usernames": "all", "authmethod": "jwt", "cidr": "127.0.0.0/8"}]}]
            """;
    private static final String KEYCLOAK_REALM =
            """
            {"realm": "shop", "enabled": true, "clients": [%s], "users": [%s, %s, %s],
             "roles": {"realm": [{"name": "clerk"}, {"name": "guest"}]}}
            """;
    private static final String USER =
            """
            {"username": "%1$s", "enabled": true, "email": "%1$s@example.com", "firstName": "A",
             "lastName": "B", "realmRoles": [%2$s],
             "credentials": [{"type": "password", "value": "secret"}]}
            """;

    @TempDir private Path folder;
    private String site;
    private String provider;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void documentedSettingsAdmitClerksAndExplainRefusals() throws Exception {
        int port = Ports.reserve();
        provider = "http://127.0.0.1:" + port;
        List<String> blocks = documentedBlocks();
        try (var router = new RouterProcess()) {
            router.withEnv("PORTAL_SECRET", "change-me")
                    .withConfig(
                            "realms.json",
                            REALMS.formatted(enable("allow_unsafe_http", blocks.get(1))))
                    .withConfig("io.patchbay.auth.jwt-keycloak.cfg", blocks.get(2))
                    .withConfig(
                            "io.patchbay.identity.endpoints-portal.cfg",
                            "type = oidc\nbase.path = /auth\nrealm = " + REALM)
                    .start();
            site = "http://127.0.0.1:" + router.port("http-public");
            String client =
                    enable("directAccessGrantsEnabled", blocks.get(0))
                            .replace("https://shop.example.com", site);
            String realm =
                    KEYCLOAK_REALM.formatted(
                            client,
                            USER.formatted("ann", "\"clerk\""),
                            USER.formatted("bob", "\"guest\""),
                            USER.formatted("eve", ""));
            try (var keycloak = KeycloakServer.start(folder, port, realm)) {
                keycloak.awaitRealm("shop");

                assertThat(logInWithToken(router, "ann")).contains("authrole=clerks");
                assertThat(logInWithBrowser("ann")).as(router.log()).endsWith(site + "/app");
                assertThat(folder.resolve("ann")).content().contains("bondy_ticket_");
                assertThat(browse("ann", site + "/auth/oidc/logout?redirect_uri=/bye"))
                        .endsWith(site + "/bye");
                assertRefused(router, "bob", "has only unmapped values: [guest]");
                assertRefused(router, "eve", "is missing");
            }
        }
    }

    private List<String> documentedBlocks() throws IOException {
        String page = Files.readString(PAGE).replace("https://id.example.com", provider);
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(page.substring(page.indexOf("### Keycloak")))
                .results()
                .map(block -> block.group(1).stripIndent())
                .toList();
    }

    private static String enable(String field, String json) {
        return "{\"" + field + "\": true," + json.substring(1);
    }

    private void assertRefused(RouterProcess router, String user, String reason) throws Exception {
        assertThat(logInWithBrowser(user)).contains("no account or role").doesNotContain(reason);
        router.awaitLog("Login failed", "oidc", "realm_access.roles", reason);
        assertThat(logInWithToken(router, user)).contains(Wamp.AUTHENTICATION_FAILED);
        router.awaitLog("Login failed", "jwt", "realm_access.roles", reason);
        assertThat(Cli.of(router.base()).run("failures -r " + REALM).lines())
                .filteredOn(line -> line.contains(reason))
                .hasSize(2);
    }

    private String logInWithBrowser(String user) throws Exception {
        String form = browse(user, site + "/auth/oidc/login?redirect_uri=/app");
        String action = find("<form[^>]*action=\"([^\"]+)", form).replace("&amp;", "&");
        return browse(user, action, "-d", "password=secret&username=" + user);
    }

    private String logInWithToken(RouterProcess router, String user) throws Exception {
        String tokens =
                browse(
                        user,
                        provider + "/realms/shop/protocol/openid-connect/token",
                        "-u",
                        "portal:change-me",
                        "-d",
                        "grant_type=password&password=secret&username=" + user);
        int port = router.port("rawsocket-default");
        try (Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON)) {
            client.send(
                    Wamp.HELLO,
                    REALM,
                    Map.of("roles", Map.of("caller", Map.of()), "authmethods", List.of("jwt")));
            client.expect(Wamp.CHALLENGE);
            client.send(Wamp.AUTHENTICATE, find("\"access_token\":\"([^\"]+)", tokens), Map.of());
            return String.valueOf(client.receive());
        }
    }

    /**
     * Returns the final page and its URL. Unlike the JDK, curl sends secure cookies to loopback.
     */
    private String browse(String user, String... arguments) throws Exception {
        String jar = folder.resolve(user).toString();
        var command =
                new ArrayList<>(
                        List.of("curl", "-sSL", "-b", jar, "-c", jar, "-w", "%{url_effective}"));
        command.addAll(List.of(arguments));
        Process curl = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(curl.waitFor()).as(output).isZero();
        return output;
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }
}
