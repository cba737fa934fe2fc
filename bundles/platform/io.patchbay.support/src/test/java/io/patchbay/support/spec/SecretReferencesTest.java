package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.session.WampException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class SecretReferencesTest {
    private final SecretReferences secrets = new SecretReferences();

    /** A map-backed secret provider. */
    private record Vault(String name, Map<String, String> entries) implements SecretProvider {
        @Override
        public Optional<String> secret(String key) {
            return Optional.ofNullable(entries.get(key));
        }
    }

    @Test
    void leavesStringWithoutReferencesUnchanged() {
        assertThat(secrets.resolve("plain")).contains("plain");
        assertThat(secrets.resolve("a $[b] c")).contains("a $[b] c");
        assertThat(secrets.resolve("")).contains("");
    }

    @Test
    void resolvesEnvironmentAndFileReferences(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "known\n");

        assertThat(secrets.resolve("$[env:PATH]")).contains(System.getenv("PATH"));
        assertThat(secrets.resolve("$[file:" + file + "]")).contains("known");
        assertThat(secrets.resolve("$[env:PATCHBAY_NO_SUCH]")).isEmpty();
        assertThat(secrets.resolve("$[file:" + file + ".old]")).isEmpty();
    }

    @Test
    void resolvesEmbeddedReferences() {
        String path = System.getenv("PATH");

        assertThat(secrets.resolve("a $[env:PATH], $[env:PATH] b"))
                .contains("a " + path + ", " + path + " b");
        assertThat(secrets.resolve("$[env:PATH] $[env:PATCHBAY_NO_SUCH]")).isEmpty();
    }

    @Test
    void resolvesProviderReferenceOnlyWhileRegistered() {
        var vault = new Vault("vault", Map.of("shop/password", "secret"));
        assertThat(secrets.resolve("$[vault:shop/password]")).isEmpty();

        secrets.add(vault, Map.of());
        assertThat(secrets.resolve("$[vault:shop/password]")).contains("secret");
        assertThat(secrets.resolve("$[vault:shop/other]")).isEmpty();
        assertThat(secrets.resolve("$[safe:shop/password]")).isEmpty();

        secrets.remove(vault);
        assertThat(secrets.resolve("$[vault:shop/password]")).isEmpty();
    }

    @Test
    void redactsSecretsButNotReferences() {
        assertThat(
                        SecretReferences.redact(
                                Map.of(
                                        "secret",
                                        "s3cret",
                                        "sasl",
                                        Map.of("password", "$[env:PW]", "user", "joe"))))
                .isEqualTo(
                        Map.of(
                                "secret",
                                "***",
                                "sasl",
                                Map.of("password", "$[env:PW]", "user", "joe")));
    }

    @Test
    void redactsSecretsInLists() {
        assertThat(SecretReferences.redact(Map.of("servers", List.of(Map.of("password", "x")))))
                .isEqualTo(Map.of("servers", List.of(Map.of("password", "***"))));
    }

    @Test
    void restoresSecretsOfReorderedListItems() {
        var servers =
                List.of(Map.of("host", "a", "password", "1"), Map.of("host", "b", "password", "2"));
        var reordered = Map.of("servers", servers.reversed());

        assertThat(
                        SecretReferences.restoreRedacted(
                                SecretReferences.redact(reordered), Map.of("servers", servers)))
                .isEqualTo(reordered);
    }

    @Test
    void restoresPrivateKeyOnlyForSameRealm() {
        var previous = Map.of("realms", List.of(Map.of("uri", "a", "privkey", "bb")));
        var edited =
                Map.of("realms", List.of(Map.of("uri", "a", "authid", "joe", "privkey", "bb")));
        var other = Map.of("realms", List.of(Map.of("uri", "b", "privkey", "bb")));

        assertThat(SecretReferences.restoreRedacted(SecretReferences.redact(edited), previous))
                .isEqualTo(edited);
        assertThatThrownBy(
                        () ->
                                SecretReferences.restoreRedacted(
                                        SecretReferences.redact(other), previous))
                .isInstanceOf(WampException.class);
    }

    @Test
    void restoresRedactedValues() {
        Map<String, Object> before =
                Map.of("secret", "s3cret", "sasl", Map.of("password", "pw"), "qos", 1L);
        var submitted = new HashMap<>(SecretReferences.redact(before));
        submitted.put("qos", 2L);

        assertThat(SecretReferences.restoreRedacted(submitted, before))
                .isEqualTo(Map.of("secret", "s3cret", "sasl", Map.of("password", "pw"), "qos", 2L));
        assertThat(SecretReferences.restoreRedacted(Map.of("secret", "new"), before))
                .isEqualTo(Map.of("secret", "new"));
    }

    @Test
    void redactsAllVariablesRegardlessOfName() {
        Map<String, Object> redacted =
                SecretReferences.redact(
                        Map.of(
                                "vars",
                                Map.of("key", "s3cret", "other", "$[env:KEY]"),
                                "fetch",
                                Map.of("token_path", "access_token")));

        assertThat(redacted)
                .isEqualTo(
                        Map.of(
                                "vars",
                                Map.of("key", "***", "other", "$[env:KEY]"),
                                "fetch",
                                Map.of("token_path", "access_token")));
    }

    @ParameterizedTest
    @CsvSource({
        "https://joe:p@ss@host/a?b=c, https://joe:***@host/a?b=c",
        "wss://t0ken@host, wss://***@host",
        "https://host/a?access_token=x&b=c&sig=y, https://host/a?access_token=***&b=c&sig=***",
        "https://joe:$[env:P]@host/a@b, https://joe:$[env:P]@host/a@b",
        "https://host:8080/a@b, https://host:8080/a@b"
    })
    void redactsAndRestoresCredentialsInUrls(String url, String shown) {
        Map<String, Object> redacted = SecretReferences.redact(Map.of("url", url));

        assertThat(redacted).containsEntry("url", shown);
        assertThat(SecretReferences.restoreRedacted(redacted, Map.of("url", url)))
                .containsEntry("url", url);
    }

    @Test
    void rejectsChangedUrlWithRedactedCredentials() {
        assertThatThrownBy(
                        () ->
                                SecretReferences.restoreRedacted(
                                        Map.of("url", "http://a:***@new"),
                                        Map.of("url", "http://a:b@old")))
                .isInstanceOf(WampException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "http://u:pw@h:1, http://u:***@h:1",
        "http://u:p/w@h:1, ***",
        "http://u:p w@h:1, ***",
        "http://h:1/, http://h:1/",
        "http://u:$[file:/pw]@h:1, http://u:$[file:/pw]@h:1"
    })
    void redactsProxyPasswordThatIsNotEncoded(String proxy, String shown) {
        assertThat(SecretReferences.redact(Map.of("proxy", proxy))).containsEntry("proxy", shown);
    }
}
