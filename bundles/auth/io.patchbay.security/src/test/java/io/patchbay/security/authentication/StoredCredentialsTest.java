package io.patchbay.security.authentication;

import static io.patchbay.security.LoginFixture.fail;
import static io.patchbay.security.LoginFixture.rejection;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.security.LoginFixture;
import io.patchbay.security.RealmFixture;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Tests the logins of stored users that Crossbar's clients rely on. */
class StoredCredentialsTest {
    private static final String KEY = "ab".repeat(32);
    private static final String VERBATIM =
            "\"password_opts\": {\"protocol\": \"cra\", \"params\": {\"kdf\": \"none\"}},";
    private static final String JOE = "{\"username\": \"joe\", \"password\": \"sécret\"}";

    private final LoginFixture logins = new LoginFixture(LoginService.ThrottleSettings.DEFAULT);
    private final RealmFixture realms = new RealmFixture("[]", logins);

    private void load(String settings, String... users) {
        realms.loadRealms(
                """
                [{"uri": "realm1", "authmethods": ["ticket", "wampcra", "cryptosign"], %s "users": [%s],
                  "sources": [{"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"},
                              {"usernames": "all", "authmethod": "wampcra", "cidr": "127.0.0.0/8"},
                              {"usernames": "all", "authmethod": "cryptosign", "cidr": "127.0.0.0/8"}]}]
                """
                        .formatted(settings, String.join(",", users)));
    }

    private LoginAttempt attempt(String authid) {
        return realms.security("realm1").login(authid, TestClient.local());
    }

    private Principal principal(String authid, String method) {
        return attempt(authid)
                .principal(method, 1, Dict.of("authextra", Map.of("pubkey", KEY)))
                .toCompletableFuture()
                .join();
    }

    private boolean acceptsTicket(String authid, String ticket) {
        return principal(authid, "ticket")
                .verifyToken(TokenKind.TICKET, ticket, "ticket")
                .toCompletableFuture()
                .join()
                .isPresent();
    }

    private static String keyOwner(String name) {
        return "{\"username\": \"%s\", \"authorized_keys\": [\"%s\"]}".formatted(name, KEY);
    }

    @Test
    void acceptsPasswordAsTicketOnlyIfRealmOptsIn() {
        load("", JOE);
        assertThat(acceptsTicket("joe", "sécret")).isFalse();

        load("\"static_tickets\": true,", JOE);
        assertThat(acceptsTicket("joe", "sécret")).isTrue();
        assertThat(acceptsTicket("joe", "guess")).isFalse();
        assertThat(acceptsTicket("kim", "sécret")).isFalse();
    }

    @Test
    void throttlesGuessesOfStaticTickets() {
        load("\"static_tickets\": true,", JOE);

        for (int i = 0; i < LoginService.ThrottleSettings.DEFAULT.maxFailuresPerAuthid(); i++) {
            fail(attempt("joe"), "ticket");
        }

        assertThat(rejection(attempt("joe"), "ticket")).isPresent();
    }

    @Test
    void usesPasswordAsCraKeyOnlyWhileRealmOptsIn() {
        load(VERBATIM, JOE);
        assertThat(principal("joe", "wampcra").cra()).isEqualTo(CraKey.unsalted("sécret"));
        assertThat(principal("unknown", "wampcra").cra().isSalted()).isFalse();

        load("", JOE);
        assertThat(principal("joe", "wampcra").cra().isSalted()).isTrue();
    }

    @Test
    void importsDerivedCraKey() {
        String key = "AAECAwQFBgcICQoLDA0ODw==";
        load(VERBATIM, JOE.replace("sécret", "pbkdf2_sha256$100$pepper$" + key));

        assertThat(principal("joe", "wampcra").cra())
                .isEqualTo(new CraKey("pepper", 100, 16, key.getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    void findsTheOnlyOwnerOfAPublicKeyAsUsersChange() {
        load("", keyOwner("ann"));
        assertThat(principal(null, "cryptosign").username()).isEqualTo("ann");

        load("", keyOwner("ann"), keyOwner("bob"));
        assertThat(principal(null, "cryptosign").has(CredentialType.KEY)).isFalse();

        load("", keyOwner("bob"));
        assertThat(principal(null, "cryptosign").username()).isEqualTo("bob");
    }

    @Test
    void prefersStoredCredentialsToAuthenticatorUnlessDisabled() {
        String authenticator =
                "\"static_tickets\": true, \"dynamic_authenticators\": {\"ticket\": {\"procedure\": \"check\", \"stored_users\": %s}},";
        load(authenticator.formatted(true), JOE, keyOwner("ann"));
        assertThat(acceptsTicket("joe", "sécret")).isTrue();
        assertThat(principal("joe", "ticket").isDynamic()).isFalse();
        assertThat(principal("ann", "ticket").isDynamic()).isTrue();
        assertThat(principal("unknown", "ticket").isDynamic()).isTrue();

        load(authenticator.formatted(false), JOE);
        assertThat(principal("joe", "ticket").isDynamic()).isTrue();
    }
}
