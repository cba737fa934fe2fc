package io.patchbay.core.intercept;

import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The selectors of one interceptor, indexed by kind, realm and URI. Immutable. */
final class SelectorIndex {
    private static final Uri ALL_REALMS = Uri.of("");

    static final SelectorIndex EVERYTHING =
            new SelectorIndex(List.of(Selector.of(MatchPolicy.PREFIX, "", MessageKind.values())));

    private final Map<MessageKind, Map<Uri, UriRegistry<Selector>>> patterns =
            new EnumMap<>(MessageKind.class);

    SelectorIndex(Collection<Selector> selectors) {
        for (Selector selector : selectors) {
            Uri realm = Objects.requireNonNullElse(selector.realm(), ALL_REALMS);
            for (MessageKind kind : selector.kinds()) {
                patterns.computeIfAbsent(kind, unused -> new HashMap<>())
                        .computeIfAbsent(realm, UriRegistry::new)
                        .compute(selector.match(), selector.pattern(), (previous, ids) -> selector);
            }
        }
    }

    boolean matches(MessageKind kind, Uri realm, Uri uri) {
        Map<Uri, UriRegistry<Selector>> byRealm = patterns.get(kind);
        return byRealm != null
                && (matches(byRealm.get(realm), uri) || matches(byRealm.get(ALL_REALMS), uri));
    }

    private static boolean matches(@Nullable UriRegistry<Selector> registry, Uri uri) {
        return registry != null && registry.bestMatch(uri) != null;
    }
}
