package io.patchbay.api.config;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Optional;

/**
 * An OSGi service that resolves secret references in configuration. The reference {@code
 * $[vault:shop/password]} denotes the key {@code shop/password} of the provider {@code vault}.
 */
@ConsumerType
public interface SecretProvider {
    /** Returns the provider name used in references, consisting of letters, digits and hyphens. */
    String name();

    /**
     * Returns a secret, or empty if it is currently unavailable, in which case the caller retries
     * later. Called from any thread, including event loops, and must not block, so remote secrets
     * must be prefetched.
     */
    Optional<String> secret(String key);
}
