package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A {@link RouterProcess} with users for management tests. In the master realm, {@code admin} may
 * call everything. In {@code com.acme}, the operator {@code boss} may call everything, {@code
 * limited} everything except {@code bondy.user.*}, and {@code guest} has no grants. Both realms
 * grant anonymous clients {@code wamp.call} on all URIs.
 */
final class ManagedRouter implements AutoCloseable {
    static final String MASTER = "com.leapsight.bondy";
    static final String REALM = "com.acme";
    static final String NOT_AUTHORIZED = "wamp.error.not_authorized";

    private static final String REALMS =
            """
            [{"uri": "com.leapsight.bondy", "authmethods": ["trust", "anonymous"],
              "users": [{"username": "admin"}],
              "sources": [
                {"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"},
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["all", "anonymous"], "uri": "", "match": "prefix",
                "permissions": ["wamp.call", "wamp.subscribe"]}]},
             {"uri": "com.acme", "authmethods": ["trust", "anonymous"],
              "groups": [{"name": "operators", "meta": {"shift": "day"}}],
              "users": [{"username": "boss", "groups": ["operators"]}, {"username": "guest"},
                {"username": "limited", "groups": ["operators"]}],
              "sources": [
                {"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"},
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": ["operators"], "uri": "", "match": "prefix",
                  "permissions": ["wamp.call", "wamp.subscribe", "wamp.register"]},
                {"roles": ["limited"], "uri": "bondy.user.", "match": "prefix",
                  "permissions": ["wamp.call"], "effect": "deny"},
                {"roles": ["anonymous"], "uri": "", "match": "prefix",
                  "permissions": ["wamp.call"]}]}]
            """;

    private final RouterProcess process;

    private ManagedRouter(RouterProcess process) {
        this.process = process;
    }

    /**
     * Starts the router and waits until management procedures are available.
     *
     * @param variables alternating names and values of environment variables
     */
    static ManagedRouter start(Path folder, String... variables) throws IOException {
        RouterProcess process = RouterProcess.in(folder);
        for (int i = 0; i < variables.length; i += 2) {
            process.withEnv(variables[i], variables[i + 1]);
        }
        process.withConfig("realms.json", REALMS).start();
        var router = new ManagedRouter(process);
        eventually().until(router::respondsToPing);
        return router;
    }

    /**
     * Checks the management plug-in, because the router reports readiness without waiting for
     * plug-ins.
     */
    private boolean respondsToPing() throws IOException {
        try (Caller caller = caller(REALM, "guest")) {
            return caller.call("bondy.ping").error() == null;
        }
    }

    Caller caller(String realm, String user) throws IOException {
        return Caller.join(process.port("rawsocket-default"), realm, user);
    }

    Caller operator() throws IOException {
        return caller(REALM, "boss");
    }

    Caller admin() throws IOException {
        return caller(MASTER, "admin");
    }

    RouterProcess process() {
        return process;
    }

    /**
     * Asserts that a call fails with the given error URI.
     *
     * @param field the argument or field that the error must name; empty to skip this check
     */
    static void assertRejected(
            Caller caller, String error, String field, String procedure, Object... args)
            throws IOException {
        Caller.Response response = caller.call(procedure, args);
        assertThat(response.error()).as("%s: %s", procedure, response).isEqualTo(error);
        if (!field.isEmpty()) {
            assertThat(response.kwargs())
                    .as("%s: %s", procedure, response)
                    .containsEntry("field", field);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
