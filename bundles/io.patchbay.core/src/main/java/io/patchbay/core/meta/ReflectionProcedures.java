package io.patchbay.core.meta;

import io.patchbay.core.realm.Realm;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Implements {@code wamp.reflect.*} and {@code wamp.reflection.*}, through which clients describe
 * their procedures, topics and errors. Each node stores the definitions of its own sessions.
 *
 * <p>Specification: Advanced Profile, "Interface Reflection".
 */
final class ReflectionProcedures {
    /** Inter-node query for the locally defined URIs of one kind. */
    private static final Uri LIST_QUERY = Uri.of("wamp.reflection.list");

    /** Inter-node query for the local definition of a URI, as a list of zero or one elements. */
    private static final Uri DESCRIBE_QUERY = Uri.of("wamp.reflection.describe");

    private static final int MAX_DEFINITION_BYTES = 8 << 10;

    private final Realm realm;
    private final ReflectionRegistry registry;

    ReflectionProcedures(Realm realm) {
        this.realm = realm;
        this.registry = new ReflectionRegistry(new MetaEvents(realm));
    }

    Map<String, MetaProcedure> byName() {
        var byName = new HashMap<String, MetaProcedure>();
        byName.put("reflect.define", this::define);
        byName.put("reflect.describe", call -> describe(call, kind -> true));
        for (ReflectionKind requestedKind : ReflectionKind.values()) {
            String prefix = "reflection." + requestedKind.wireName();
            byName.put(prefix + ".list", call -> list(call, requestedKind));
            byName.put(prefix + ".describe", call -> describe(call, kind -> kind == requestedKind));
        }
        return byName;
    }

    /** Returns the inter-node query handlers. */
    Map<Uri, MetaProcedure> nodeQueries() {
        return Map.of(
                LIST_QUERY,
                call -> call.respond(registry.uris(ReflectionKind.of(call.get(0)))),
                DESCRIBE_QUERY,
                call -> call.respond(content(call.string(0, "uri"))));
    }

    private List<Map<String, Object>> content(String uri) {
        ReflectionEntry found = registry.get(uri);
        return found == null ? List.of() : List.of(found.content());
    }

    private void define(MetaCall call) {
        String uri = call.string(0, "uri");
        if (call.get(1) == null) {
            registry.remove(call.caller(), uri);
            call.respond();
            return;
        }
        var content = new LinkedHashMap<String, Object>();
        call.dict(1, "description").forEach((key, value) -> content.put(key.toString(), value));
        content.put(ReflectionEntry.URI, uri);
        ReflectionKind kind = ReflectionKind.of(content.get(ReflectionEntry.TYPE));
        call.whenAuthorizationReady(
                kind.providerAction(),
                Uri.of(uri),
                Dict.EMPTY,
                () -> define(call, kind, uri, content));
    }

    private void define(
            MetaCall call, ReflectionKind kind, String uri, Map<String, Object> content) {
        if (!call.authorizeOrReject(kind.providerAction(), Uri.of(uri))) {
            return;
        }
        if (SizeEstimator.encodedSizeOf(content) > MAX_DEFINITION_BYTES) {
            call.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the description is larger than " + MAX_DEFINITION_BYTES + " bytes");
        } else if (registry.put(new ReflectionEntry(call.caller(), kind, uri, content))) {
            call.respond();
        } else {
            call.reject(
                    WampError.UNAVAILABLE,
                    "the limit of reflection definitions or the memory budget has been reached");
        }
    }

    private void list(MetaCall call, ReflectionKind kind) {
        List<String> local = registry.uris(kind);
        ScatterGather.query(
                call,
                realm,
                LIST_QUERY,
                kind.wireName(),
                remote -> {
                    Stream<String> uris =
                            Stream.concat(local.stream(), remote.values()).map(Object::toString);
                    Predicate<String> isVisible =
                            uri -> kind.isVisibleTo(call.caller(), Uri.of(uri));
                    call.respond(uris.distinct().sorted().filter(isVisible).toList());
                });
    }

    private void describe(MetaCall call, Predicate<ReflectionKind> filter) {
        String uri = call.string(0, "uri");
        List<?> local = content(uri);
        ScatterGather.query(
                call,
                realm,
                DESCRIBE_QUERY,
                uri,
                remote -> {
                    Stream<Object> visible =
                            Stream.concat(local.stream(), remote.values())
                                    .filter(content -> isVisible(call, filter, uri, content));
                    call.respondWith(visible.findFirst().orElse(null));
                });
    }

    private static boolean isVisible(
            MetaCall call, Predicate<ReflectionKind> filter, String uri, Object content) {
        ReflectionKind kind = ReflectionKind.of(((Map<?, ?>) content).get(ReflectionEntry.TYPE));
        return filter.test(kind) && kind.isVisibleTo(call.caller(), Uri.of(uri));
    }
}
