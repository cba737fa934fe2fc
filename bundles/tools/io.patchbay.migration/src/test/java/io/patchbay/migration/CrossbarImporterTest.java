package io.patchbay.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class CrossbarImporterTest {
    private static final String PUBLIC = "{type: tcp, port: 1}";
    private static final String TICKET =
            "{ticket: {type: static, principals: {joe: {ticket: long-enough, role: user}}}}";

    @TempDir Path folder;

    @Test
    void acceptsEachLoginOnlyOnItsListener() throws IOException {
        ImportResult result =
                translate(
                        transport(PUBLIC, TICKET),
                        transport(
                                "{type: unix, path: a}", "{anonymous: {type: static, role: user}}"),
                        transport("{type: tcp, port: 2}", "{}"));

        assertThat(sources(result))
                .containsExactlyInAnyOrder(
                        "rawsocket-default ticket joe",
                        "rawsocket-2 anonymous anonymous user",
                        "rawsocket-3 anonymous anonymous");
        assertThat(result.settings("transport.rawsocket-2")).containsKey("unix.path");
    }

    @Test
    void omitsPrincipalsThatCannotBeRepresented() throws IOException {
        ImportResult result =
                translate(
                        transport(
                                PUBLIC,
                                """
                {ticket: {type: static, principals: {
                    joe: {ticket: "${SET}", role: user}, JOE: {ticket: another, role: user},
                    env: {ticket: "${UNSET}", role: user}, weak: {ticket: abc, role: user},
                    far: {ticket: secret, role: user, realm: other}}},
                 wampcra: {type: static, users: {joe: {secret: from-env, role: trusted}}}}"""));

        assertThat(field(result, "users"))
                .isEqualTo("[{username=joe, groups=[user], password=from-env}]");
        assertThat(field(result, "sources")).doesNotContain("wampcra", "anonymous");
        assertThat(result.report())
                .contains("/JOE", "/env", "/weak", "/far", "/users/joe")
                .doesNotContain("from-env");
    }

    @Test
    void separatesPathsThatAuthenticateDifferently() throws IOException {
        ImportResult result =
                translate(
                        """
                {type: web, endpoint: {type: tcp, port: 1}, paths: {
                  a: {type: websocket, auth: %s},
                  b: {type: websocket, auth: {ticket: {type: dynamic, authenticator: app.login}}},
                  c: {type: longpoll},
                  d: {type: longpoll, auth: {anonymous: {type: static, role: trusted}}}}}"""
                                .formatted(TICKET));

        assertThat(sources(result))
                .containsExactlyInAnyOrder(
                        "http-public/a ticket joe",
                        "http-public/b ticket all",
                        "http-public anonymous anonymous");
        assertThat(result.settings("transport.websocket-2"))
                .containsEntry("path", "/b")
                .containsEntry("listener.alias", "http-public/b");
        assertThat(field(result, "dynamic_authenticators"))
                .isEqualTo(
                        "{ticket={procedure=app.login, listeners=[http-public/b], stored_users=false}}");
        assertThat(result.report()).contains("/paths/d");
    }

    @Test
    void translatesOriginsAndReportsUnknownSettings() throws IOException {
        ImportResult result =
                translate(
                        """
                {type: web, endpoint: {type: tcp, port: $PORT}, novel: 1, paths: {app: {type: wsgi}, ws: {type: websocket,
                  options: {allow_null_origin: false, allowed_origins: ["https://a.example:443", "*.b.example:*"]}}}}""");

        assertThat(result.settings("transport.websocket-default"))
                .containsEntry(
                        "origins",
                        "https://a.example:443, https://a.example, *://*.b.example:*, *://*.b.example");
        assertThat(result.settings("http-public")).containsEntry("port", "$[env:PORT]");
        assertThat(result.report()).contains("/transports/0/novel", "/paths/app");
    }

    @Test
    void keepsCrossbarsDefaults() throws IOException {
        ImportResult result =
                translate(
                        """
                {type: web, endpoint: {type: unix, path: a}, paths: {a: {type: websocket}, b: {type: websocket,
                  options: {auto_ping_interval: 5000, max_message_size: 20000000, compression: {deflate: {}}}}}}""");

        assertThat(result.settings("transport.websocket-default"))
                .containsEntry("ping.interval", "0s")
                .containsEntry("compression", false);
        assertThat(result.settings("transport.websocket-2"))
                .containsEntry("ping.interval", "5s")
                .containsEntry("ping.timeout", "24d")
                .containsEntry("message.limit", "20000000B")
                .containsEntry("compression", true);
        assertThat(result.settings("http-public"))
                .containsEntry("allowed.hosts", "*")
                .containsEntry("header.x.frame.options", "")
                .containsEntry("unix.permissions", "rw-rw-rw-");
        assertThat(result.report()).contains("16 MiB").doesNotContain("compression");
    }

    @Test
    void omitsServicesThatAWebSocketAtTheRootHides() throws IOException {
        ImportResult result =
                translate(
                        """
                {type: web, endpoint: %s, paths: {
                  hidden: {type: websocket, auth: {anonymous: {type: static, role: trusted}}}, /: {type: websocket}}}"""
                                .formatted(PUBLIC));

        assertThat(result.settings("transport.websocket-default-subpaths"))
                .containsEntry("path", "/*");
        assertThat(sources(result)).containsExactly("http-public anonymous anonymous");
        assertThat(result.report()).contains("/paths/hidden");
    }

    @Test
    void givesEachHttpServiceItsRoleOrOmitsIt() throws IOException {
        ImportResult result =
                translate(
                        """
                {type: web, endpoint: %s, paths: {
                  pub: {type: publisher, realm: app, role: user, options: {require_ip: [10.0.0.1]}},
                  signed: {type: caller, realm: app, options: {key: a, secret: b}},
                  lost: {type: caller, realm: app, role: unknown},
                  app: {type: path, paths: {call: {type: caller, realm: app}, /: {type: static, directory: www}}}}}"""
                                .formatted(PUBLIC),
                        "{type: web, endpoint: {type: tcp, port: 2}, paths: {pub: {type: caller, realm: app}}}");

        assertThat(sources(result)).containsExactly("http-public/pub anonymous anonymous user");
        assertThat(field(result, "sources")).contains("10.0.0.1/32").doesNotContain("/0");
        assertThat(result.report())
                .contains("/signed", "/lost", "/paths/call", "/transports/1/paths/pub");
    }

    @Test
    void refusesToOverwriteFiles() throws IOException {
        ImportResult result = translate();

        assertThatThrownBy(() -> result.write(folder, folder)).hasMessageContaining("not empty");
    }

    private static String transport(String endpoint, String auth) {
        return "{type: rawsocket, endpoint: %s, auth: %s}".formatted(endpoint, auth);
    }

    /** Returns the listener, method, username and role of each source. */
    private static List<String> sources(ImportResult result) {
        return ConfigReader.of(result.realms.getFirst()).get("sources").items("an array").stream()
                .map(
                        source ->
                                Stream.of("listener", "authmethod", "usernames", "role")
                                        .flatMap(key -> source.findString(key).stream())
                                        .collect(Collectors.joining(" ")))
                .distinct()
                .toList();
    }

    private static String field(ImportResult result, String key) {
        return result.realms.getFirst().get(key).toString();
    }

    private ImportResult translate(String... transports) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("config.yaml"),
                        """
                {version: 2, workers: [{type: router, transports: %s,
                  realms: [{name: "not a URI"}, {name: app, roles: [{name: anonymous}, {name: user}]}]}]}"""
                                .formatted(Arrays.toString(transports)));
        return CrossbarImporter.translate(file, -1, Map.of("SET", "from-env"));
    }
}
