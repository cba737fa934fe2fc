package io.patchbay.core.intercept;

import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** The interceptors of a node at one point in time, including the missing ones. Immutable. */
public final class InterceptorTable {
    private static final Comparator<Entry> ORDER =
            Comparator.comparingInt((Entry entry) -> entry.order)
                    .thenComparing(entry -> entry.bundle)
                    .thenComparing(entry -> entry.name);

    public static final InterceptorTable EMPTY = new InterceptorTable(List.of());

    private final Entry[] entries;

    /** An interceptor with the messages that it selects. */
    public static final class Entry {
        final String bundle;
        final String name;
        final int order;
        final SelectorIndex selectors;
        private final @Nullable Interceptor interceptor;

        Entry(
                String bundle,
                String name,
                int order,
                SelectorIndex selectors,
                @Nullable Interceptor interceptor) {
            this.bundle = bundle;
            this.name = name;
            this.order = order;
            this.selectors = selectors;
            this.interceptor = interceptor;
        }

        /** Returns a copy that keeps no reference to the plug-in. */
        Entry asMissing() {
            return new Entry(bundle, name, order, selectors, null);
        }

        /** Returns the guarded plug-in, or {@code null} if its messages must be rejected. */
        public @Nullable Interceptor interceptor() {
            return interceptor;
        }

        /** Returns a description for operators. */
        @Override
        public String toString() {
            return (name.isEmpty() ? bundle : bundle + "/" + name)
                    + (interceptor == null ? " (missing)" : "");
        }
    }

    InterceptorTable(Collection<Entry> entries) {
        this.entries = entries.stream().sorted(ORDER).toArray(Entry[]::new);
    }

    public boolean isEmpty() {
        return entries.length == 0;
    }

    /** Returns the interceptors of a message, in the order in which it passes them. */
    public List<Entry> chainOf(MessageKind kind, Uri realm, Uri uri) {
        List<Entry> chain = List.of();
        if (uri.isReserved()) {
            return chain;
        }
        for (Entry entry : entries) {
            if (entry.selectors.matches(kind, realm, uri)) {
                chain = chain.isEmpty() ? new ArrayList<>() : chain;
                chain.add(entry);
            }
        }
        boolean isResponse = kind == MessageKind.RESULT || kind == MessageKind.ERROR;
        return isResponse && chain.size() > 1 ? chain.reversed() : chain;
    }
}
