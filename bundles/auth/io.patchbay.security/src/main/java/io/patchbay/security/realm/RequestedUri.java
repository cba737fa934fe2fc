package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.NamePattern;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The URI or pattern of one user's request. To match grants with a placeholder, it puts the
 * placeholder into the request, instead of the names into each grant. Not thread-safe.
 */
final class RequestedUri {
    /** Stands for any other component, including a literal placeholder. */
    private static final String OTHER_NAME = "_";

    /** Stands for a component that matches a name among others. */
    private static final String ANY_NAME = "";

    private final Uri uri;
    private final MatchPolicy match;
    private final String user;
    private final OwnGroups groups;
    private final Map<Integer, Component> components = new HashMap<>(4);

    /**
     * @param user the user's name as a URI component, or an empty string
     */
    RequestedUri(Uri uri, MatchPolicy match, String user, OwnGroups groups) {
        this.uri = uri;
        this.match = match;
        this.user = user;
        this.groups = groups;
    }

    MatchPolicy match() {
        return match;
    }

    /** Returns the URI to compare with the stored pattern of a grant. */
    Uri forGrant(CompiledGrant grant) {
        NamePattern pattern = grant.named();
        Component component = pattern == null ? null : componentAt(pattern.position());
        return pattern == null || component == null
                ? uri
                : component.replaceWith(
                        pattern.isPerGroup() ? component.forGroup(grant) : component.forUser());
    }

    private @Nullable Component componentAt(int position) {
        return components.computeIfAbsent(position, this::findComponent);
    }

    private @Nullable Component findComponent(int position) {
        int start = 0;
        for (int i = 0; i < position; i++) {
            start = uri.toString().indexOf('.', start) + 1;
            if (start == 0) {
                return null;
            }
        }
        return new Component(start);
    }

    /** Returns the number of leading characters of the request that a grant's pattern shares. */
    int commonPrefixLength(CompiledGrant grant) {
        Uri rewritten = forGrant(grant);
        int length = GrantRecord.commonPrefixLength(grant.uri(), rewritten);
        boolean includesName =
                grant.named() != null && length > grant.uri().toString().indexOf('{');
        return includesName && length < Integer.MAX_VALUE
                ? length - rewritten.toString().length() + uri.toString().length()
                : length;
    }

    /** A component of the request. It keeps its results, because any number of grants can ask. */
    private final class Component {
        private final int start;
        private final String text;

        /** Whether the component also matches other names than its text. */
        private final boolean isIncomplete;

        private final Map<String, Uri> rewritten = new HashMap<>(4);
        private @Nullable Predicate<CompiledGrant> isOwnGroup;

        Component(int start) {
            int dot = uri.toString().indexOf('.', start);
            this.start = start;
            this.text = uri.toString().substring(start, dot < 0 ? uri.toString().length() : dot);
            this.isIncomplete = text.isEmpty() || (match == MatchPolicy.PREFIX && dot < 0);
        }

        private boolean matches(String name) {
            return isIncomplete ? name.startsWith(text) : name.equals(text);
        }

        private String replacement(boolean matchesName, String placeholder) {
            if (!matchesName) {
                return OTHER_NAME;
            }
            return isIncomplete ? ANY_NAME : placeholder;
        }

        String forUser() {
            return replacement(matches(user), NamePattern.AUTHID);
        }

        String forGroup(CompiledGrant grant) {
            if (isOwnGroup == null) {
                String group = groups.find(this::matches);
                isOwnGroup = group == null ? any -> false : groups.grantsFor(group);
            }
            return replacement(isOwnGroup.test(grant), NamePattern.GROUP);
        }

        Uri replaceWith(String replacement) {
            String all = uri.toString();
            return rewritten.computeIfAbsent(
                    replacement,
                    it ->
                            Uri.of(
                                    all.substring(0, start)
                                            + it
                                            + all.substring(start + text.length())));
        }
    }
}
