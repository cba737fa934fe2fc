package io.patchbay.security.realm;

import io.patchbay.security.record.NamePattern;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An index of the grants of one role, which finds their effect on a URI without scanning them. It
 * uses a hash map for exact grants, binary search for prefixes and a trie for wildcards. Immutable.
 */
final class GrantIndex {
    /**
     * An effect holds the allowed actions in its low 16 bits and the denied ones in its high 16
     * bits.
     */
    private static final int DENY_SHIFT = 16;

    private static final int ALLOW_MASK = (1 << DENY_SHIFT) - 1;

    private final List<CompiledGrant> grants;
    private final List<CompiledGrant> denyingGrants;

    /** The grants with {@code {authid}}, in sets for which a request is rewritten alike. */
    private final List<GrantIndex> perUser = new ArrayList<>(0);

    /** Like {@link #perUser}, for {@code {group}}. */
    private final List<GrantIndex> perGroup = new ArrayList<>(0);

    private final int globalEffects;
    private final Map<Uri, Integer> exact = new HashMap<>();
    private final String[] prefixes;
    private final int[] prefixEffects;
    private final int[] parentPrefixes;
    private final @Nullable Node wildcards;

    private record Shape(boolean isPerGroup, int position, boolean denies) {}

    GrantIndex(List<CompiledGrant> grants) {
        this(grants, false);
    }

    /**
     * @param isLiteral whether to index the placeholder like any other component
     */
    private GrantIndex(List<CompiledGrant> grants, boolean isLiteral) {
        var byShape = new HashMap<Shape, List<CompiledGrant>>();
        var byPrefix = new TreeMap<String, Integer>();
        Node root = null;
        int denials = 0;
        for (CompiledGrant grant : grants) {
            int effect = effectOf(grant);
            denials |= denials(effect);
            NamePattern named = grant.named();
            if (!isLiteral && named != null) {
                var shape = new Shape(named.isPerGroup(), named.position(), grant.denies());
                byShape.computeIfAbsent(shape, key -> new ArrayList<>()).add(grant);
                continue;
            }
            switch (grant.match()) {
                case EXACT -> exact.merge(grant.uri(), effect, GrantIndex::union);
                case PREFIX -> byPrefix.merge(grant.uri().toString(), effect, GrantIndex::union);
                case WILDCARD -> {
                    root = root == null ? new Node() : root;
                    root.add(grant.uri().toString().split("\\.", -1), effect);
                }
            }
        }
        byShape.forEach(
                (shape, set) ->
                        (shape.isPerGroup ? perGroup : perUser).add(new GrantIndex(set, true)));
        this.grants = grants;
        denyingGrants =
                denials == 0 ? List.of() : grants.stream().filter(CompiledGrant::denies).toList();
        globalEffects = byPrefix.getOrDefault("", 0) | denials;
        wildcards = root;
        prefixes = byPrefix.keySet().toArray(String[]::new);
        prefixEffects = byPrefix.values().stream().mapToInt(Integer::intValue).toArray();
        parentPrefixes = new int[prefixes.length];
        for (int i = 0; i < prefixes.length; i++) {
            parentPrefixes[i] = longestPrefix(prefixes[i], i - 1);
            prefixEffects[i] |= parentPrefixes[i] < 0 ? 0 : prefixEffects[parentPrefixes[i]];
        }
    }

    private static int effectOf(CompiledGrant grant) {
        return grant.denies() ? grant.actions() << DENY_SHIFT : grant.actions();
    }

    private static int union(int first, int second) {
        return first | second;
    }

    List<CompiledGrant> grants() {
        return grants;
    }

    List<CompiledGrant> denyingGrants() {
        return denyingGrants;
    }

    /**
     * Returns the effects that allow the actions which are allowed everywhere and denied nowhere.
     */
    int globalEffects() {
        return globalEffects;
    }

    /** Returns only the denying part of effects. */
    static int denials(int effects) {
        return effects & ~ALLOW_MASK;
    }

    /**
     * Returns the actions that combined effects allow, as a bit mask indexed by {@link
     * io.patchbay.api.permission.Action#ordinal}. Deny overrides allow.
     */
    static int allowedActions(int effects) {
        return effects & ~(effects >>> DENY_SHIFT) & ALLOW_MASK;
    }

    boolean hasPerGroupGrants() {
        return !perGroup.isEmpty();
    }

    boolean hasPerUserGrants() {
        return !perUser.isEmpty();
    }

    /** Returns the combined effects of the per-user grants that cover a request of one user. */
    int perUserEffects(RequestedUri request) {
        return effectsOf(perUser, request);
    }

    /** Like {@link #perUserEffects}, for the grants with {@code {group}}. */
    int perGroupEffects(RequestedUri request) {
        return effectsOf(perGroup, request);
    }

    private static int effectsOf(List<GrantIndex> sets, RequestedUri request) {
        int effects = 0;
        for (GrantIndex set : sets) {
            effects |= set.effects(request.forGrant(set.grants.getFirst()), request.match());
        }
        return effects;
    }

    /**
     * Returns the combined effects of the grants that, for every user, match all URIs that a URI or
     * pattern matches; see {@link UriPatterns#covers}.
     */
    int effects(Uri uri, MatchPolicy match) {
        boolean isSingleUri =
                match == MatchPolicy.EXACT
                        || (match == MatchPolicy.WILDCARD && uri.isValid(UriRule.LOOSE));
        int effects = isSingleUri ? exact.getOrDefault(uri, 0) : 0;
        if (prefixes.length > 0) {
            String text = UriPatterns.literalPrefix(uri, match);
            int found = Arrays.binarySearch(prefixes, text);
            int longest = found >= 0 ? found : longestPrefix(text, -found - 2);
            effects |= longest < 0 ? 0 : prefixEffects[longest];
        }
        if (wildcards != null && match != MatchPolicy.PREFIX) {
            effects |= wildcards.match(uri.toString(), 0);
        }
        return effects;
    }

    /**
     * Returns the index of the longest prefix of the text, or -1. {@code from} is the last entry
     * that does not sort after the text. Every matching prefix is also a prefix of that entry, so
     * following its parents suffices.
     */
    private int longestPrefix(String text, int from) {
        int index = from;
        while (index >= 0 && !text.startsWith(prefixes[index])) {
            index = parentPrefixes[index];
        }
        return index;
    }

    /** A trie node for one component of the wildcard patterns. */
    private static final class Node {
        private final Map<String, Node> children = new HashMap<>();
        private @Nullable Node wildcardChild;
        private int effects;

        void add(String[] components, int effect) {
            Node node = this;
            for (String component : components) {
                node = node.child(component);
            }
            node.effects |= effect;
        }

        private Node child(String component) {
            if (!component.isEmpty()) {
                return children.computeIfAbsent(component, key -> new Node());
            }
            if (wildcardChild == null) {
                wildcardChild = new Node();
            }
            return wildcardChild;
        }

        /** Returns the combined effects for the rest of a URI, starting at offset {@code from}. */
        int match(String uri, int from) {
            int dot = uri.indexOf('.', from);
            int end = dot < 0 ? uri.length() : dot;
            Node exact = children.isEmpty() ? null : children.get(uri.substring(from, end));
            return descend(exact, uri, dot) | descend(wildcardChild, uri, dot);
        }

        private static int descend(@Nullable Node node, String uri, int dot) {
            if (node == null) {
                return 0;
            }
            return dot < 0 ? node.effects : node.match(uri, dot + 1);
        }
    }
}
