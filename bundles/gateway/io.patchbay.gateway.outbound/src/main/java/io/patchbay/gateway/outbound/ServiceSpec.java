package io.patchbay.gateway.outbound;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.support.spec.IgnoredKeys;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.support.spec.WhenAbsent;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The specification of an HTTP service and the procedures that expose it.
 *
 * @param retries the maximum number of retries of an idempotent request
 */
@IgnoredKeys("tls_verify")
record ServiceSpec(
        String baseUrl,
        @WhenAbsent("") String prefix,
        @WhenAbsent(value = "3", max = 10) int retries,
        Pool pool,
        Map<String, Procedure> procedures,
        Optional<Auth> auth) {
    enum Method {
        GET,
        POST,
        PUT,
        PATCH,
        DELETE,
        HEAD
    }

    enum BodyEncoding {
        FORM,
        JSON,
        NONE
    }

    enum Placement {
        HEADER,
        QUERY_PARAM
    }

    /** The concurrency limit, above which calls are rejected. */
    @IgnoredKeys({
        "checkout_timeout",
        "connect_timeout",
        "idle_timeout",
        "recv_timeout",
        "follow_redirect",
        "max_redirect"
    })
    record Pool(@WhenAbsent(value = "25", max = 100_000) int size) {}

    /** A WAMP procedure mapped to an HTTP endpoint. */
    record Procedure(
            Uri realm,
            Uri uri,
            @WhenAbsent("get") Method method,
            @WhenAbsent("/") String path,
            @WhenAbsent("false") boolean encodedSlashes) {
        Procedure {
            require(!realm.toString().isBlank(), "realm", "a realm URI");
            realm = Uri.of(MasterRealm.resolveAlias(realm.toString()));
            require(!uri.toString().isBlank(), "uri", "a procedure URI");
            require(path.startsWith("/"), "path", "a path that begins with /");
            requireNoSecret("path", path);
        }
    }

    record Auth(
            Optional<Fetch> fetch,
            Apply apply,
            Map<String, String> vars,
            SecretVars secrets,
            Cache cache) {
        Map<String, String> variables() {
            var all = new LinkedHashMap<>(vars);
            all.putAll(secrets.vars());
            return all;
        }
    }

    /** The token request and the location of the token in its response. */
    @IgnoredKeys("error_path")
    record Fetch(
            String url,
            @WhenAbsent("post") Method method,
            Map<String, String> headers,
            Map<String, String> body,
            @WhenAbsent("form") BodyEncoding bodyEncoding,
            Optional<BasicAuth> basicAuth,
            @WhenAbsent("access_token") String tokenPath,
            @WhenAbsent("expires_in") String expiresInPath) {
        Fetch {
            boolean isVariable = url.contains("{{") || url.contains("$[");
            require(isVariable || UrlBuilder.isValid(url.strip()), "url", UrlBuilder.EXPECTED);
        }
    }

    record BasicAuth(@WhenAbsent("") String username, @WhenAbsent("") String password) {
        String pair() {
            return username + ":" + password;
        }
    }

    /** How the token is added to a request. */
    record Apply(
            @WhenAbsent("header") Placement placement,
            @WhenAbsent("Authorization") String name,
            @WhenAbsent("Bearer {{token}}") String format) {}

    @IgnoredKeys({"provider", "secret_id", "region"})
    record SecretVars(Map<String, String> vars) {}

    record Cache(@WhenAbsent("1h") Duration defaultTtl, @WhenAbsent("1m") Duration refreshMargin) {}

    ServiceSpec {
        require(
                UrlBuilder.isValid(baseUrl.strip() + prefix.strip()),
                "base_url",
                UrlBuilder.EXPECTED);
        requireNoSecret("base_url", baseUrl + prefix);
        require(!procedures.isEmpty(), "procedures", "at least one procedure");
    }

    private static void requireNoSecret(String key, String url) {
        require(
                SecretReferences.referencesIn(url).isEmpty(),
                key,
                "no secret reference; use headers or auth.apply");
    }

    /** Returns the base URL including the prefix. */
    UrlBuilder url() {
        return UrlBuilder.of(baseUrl.strip() + prefix.strip());
    }
}
