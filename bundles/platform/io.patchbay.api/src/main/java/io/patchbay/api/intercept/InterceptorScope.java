package io.patchbay.api.intercept;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;

/** The messages that one {@link Interceptor} receives. Thread-safe. */
@ProviderType
public interface InterceptorScope {
    /**
     * Atomically replaces the selectors, which are in effect when this method returns. A message
     * that matches several of them is intercepted once. Takes time proportional to the number of
     * selectors, and has no effect after the interceptor's service was unregistered.
     *
     * @param selectors may be empty, to intercept nothing
     */
    void select(Collection<Selector> selectors);
}
