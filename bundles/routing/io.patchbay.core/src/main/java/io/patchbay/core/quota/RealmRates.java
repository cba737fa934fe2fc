package io.patchbay.core.quota;

import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.realm.RealmQuotas;

/**
 * The rate limits of a realm and the buckets that its sessions share. Replaced when a rate limit
 * changes. Thread-safe.
 */
final class RealmRates {
    final RealmQuotas quotas;
    final TokenBucket messages;
    final TokenBucket bytes;

    RealmRates(RealmQuotas quotas) {
        this.quotas = quotas;
        this.messages = new TokenBucket(Quota.MESSAGE_RATE, quotas);
        this.bytes = new TokenBucket(Quota.BYTE_RATE, quotas);
    }
}
