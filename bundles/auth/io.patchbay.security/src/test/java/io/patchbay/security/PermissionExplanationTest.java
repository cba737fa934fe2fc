package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.realm.AuthorizerPlugins.Veto;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** Tests that a permission check and a session give the same reason for a decision. */
class PermissionExplanationTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "shop", "authmethods": ["trust"],
              "groups": [{"name": "admins"}, {"name": "staff"}], "users": [{"username": "joe"}],
              "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}],
              "grants": [{"roles": "admins", "permissions": ["wamp.call"], "uri": "*"},
                         {"roles": "staff", "permissions": ["wamp.call"], "uri": "staff."},
                         {"roles": "joe", "permissions": ["wamp.subscribe"], "uri": "news."},
                         {"roles": "joe", "permissions": ["wamp.call"], "uri": "cart"}]}]
            """;

    private final SecurityHarness node = new SecurityHarness(REALMS);
    private final Session joe = node.login(REALM, "joe", "trust", "").orElseThrow();

    @AfterEach
    void close() {
        node.close();
    }

    private Object check(String procedure, String uri) {
        Map<String, Object> arguments =
                Map.of("authid", "joe", "permission", "wamp.call", "resource", uri);
        return node.call(joe, procedure, arguments).orElseThrow().args().getFirst();
    }

    private Dict explain(String uri) {
        return Dict.copyOf((Map<?, ?>) check("rbac.explain", uri));
    }

    @ParameterizedTest
    @CsvSource({
        "cart.add, cart, does not match the URI",
        "news.today, news., is for another permission",
        "staff.rota, staff., is for a role"
    })
    void namesTheNearestGrantAndItsDifference(String uri, String nearest, String difference) {
        Dict report = explain(uri);

        assertThat(report.dict("nearest").dict("resource").string("uri")).isEqualTo(nearest);
        assertThat(report.string("message"))
                .contains(difference)
                .isEqualTo(joe.permissions().explain(Action.CALL, Uri.of(uri), MatchPolicy.EXACT));
    }

    @Test
    void namesTheInterceptorsOfAnAllowedRequest() {
        node.plugins =
                new AuthorizerPlugins() {
                    @Override
                    public Veto findVeto(
                            Session session, Action action, Uri uri, MatchPolicy match) {
                        return null;
                    }

                    @Override
                    public List<String> interceptorsOf(Uri realm, Action action, Uri uri) {
                        return List.of("acme/Check");
                    }
                };

        assertThat(explain("cart").strings("interceptors")).containsExactly("acme/Check");
        assertThat(explain("cart").string("message")).endsWith("interceptors [acme/Check]");
        assertThat(explain("other").has("interceptors")).isFalse();
    }

    @Test
    void includesTheVetoOfAPlugin() {
        assertThat(check("rbac.authorize", "cart")).isEqualTo(true);

        node.plugins =
                (session, action, uri, match) ->
                        new Veto(false, "not " + session.identity().authid());

        assertThat(check("rbac.authorize", "cart")).isEqualTo(false);
        assertThat(explain("cart").asMap())
                .containsEntry("allowed", false)
                .containsEntry("reason", "plugin")
                .containsEntry("message", "not joe");
    }
}
