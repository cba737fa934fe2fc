package io.patchbay.contracts;

import static io.patchbay.testsupport.Timeouts.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.intercept.Selector;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.jsonschema.SchemaCompilerService;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** The component on one node. JSON texts have single quotes in place of double quotes. */
final class ContractsFixture implements AutoCloseable {
    static final Uri A = Uri.of("a");

    final ContractsComponent component;
    volatile Collection<Selector> selectors;
    Session caller = new Ann("");

    ContractsFixture() {
        component = new ContractsComponent(new SchemaCompilerService());
        component.attach(selected -> selectors = selected);
    }

    ContractsFixture(MemoryDocuments store) {
        this();
        setStore(store);
    }

    /** Binds a store, and waits until its documents are in effect. */
    void setStore(MemoryDocuments store) {
        selectors = null;
        component.setStore(store);
        await().pollDelay(Duration.ZERO).until(() -> selectors != null);
    }

    /** A session of the realm {@code a} that may call and subscribe below one prefix. */
    record Ann(String authid, String prefix) implements Session, SessionPermissions {
        @Override
        public DecodeBudget openDecodeBudget(long limit) {
            return new DecodeBudget(limit);
        }

        Ann(String prefix) {
            this("ann", prefix);
        }

        @Override
        public long id() {
            return 7;
        }

        @Override
        public Uri realm() {
            return A;
        }

        @Override
        public Identity identity() {
            return new Identity(authid, "user", "password", Identity.REALM_USER, Dict.EMPTY);
        }

        @Override
        public ConnectionInfo connection() {
            return TestClient.local();
        }

        @Override
        public SessionPermissions permissions() {
            return this;
        }

        @Override
        public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
            return (action == Action.CALL || action == Action.SUBSCRIBE)
                    && uri.toString().startsWith(prefix);
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    @SuppressWarnings("unchecked")
    static <T> T json(String text) {
        try {
            return (T) Json.read(text.replace('\'', '"').getBytes(UTF_8));
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Returns a document for the realm {@code a}. */
    static Map<String, Object> document(String id, String validation, String entries) {
        return json(
                "{'id': '%s', 'realm': 'a', 'validation': '%s', 'entries': [%s]}"
                        .formatted(id, validation, entries));
    }

    void load(Map<String, Object> document) {
        call("interface.load", document);
    }

    /** Calls a procedure, and throws an exception with the URI and the message of its error. */
    @SuppressWarnings("unchecked")
    <T> T call(String name, Object... args) {
        ManagementProcedure procedure =
                component.procedures().stream()
                        .filter(each -> each.operation().name().equals(name))
                        .findFirst()
                        .orElseThrow();
        var named = new HashMap<String, Object>();
        for (int i = 0; i < args.length; i++) {
            named.put(procedure.operation().parameters().get(i).name(), args[i]);
        }
        try {
            var call = new ManagementCall(caller, A, named, Map.of());
            List<Object> results =
                    procedure.handler().handle(call).toCompletableFuture().join().args();
            return results.isEmpty() ? null : (T) results.getFirst();
        } catch (WampException | CompletionException e) {
            if (WampException.unwrap(e) instanceof WampException error) {
                throw new IllegalStateException(error.error() + " " + error.payload().args());
            }
            throw e;
        }
    }

    @Override
    public void close() {
        component.deactivate();
    }
}
