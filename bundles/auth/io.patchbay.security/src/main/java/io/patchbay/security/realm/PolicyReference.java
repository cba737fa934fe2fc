package io.patchbay.security.realm;

import org.jspecify.annotations.Nullable;

/**
 * Refers to a policy and the grants of one role set until that policy is replaced. The quota covers
 * only the current policy, so work that waits must not keep earlier ones in memory. Thread-safe.
 */
final class PolicyReference {
    private volatile @Nullable Target target;

    record Target(EffectiveRealmPolicy policy, CompiledPermissions permissions) {}

    PolicyReference(Target target) {
        this.target = target;
    }

    /** Returns {@code null} once the policy has been replaced. */
    @Nullable Target get() {
        return target;
    }

    void clear() {
        target = null;
    }
}
