package io.patchbay.spi.history;

import io.patchbay.wamp.Uri;

/**
 * The identity of a durable subscription: its realm, its user and the name that the user chose.
 *
 * @param generation see {@link LogId#generation}
 * @param account distinguishes a user of the realm from deleted users with the same name; empty for
 *     other principals
 */
public record SubscriptionName(
        Uri realm,
        long generation,
        String authprovider,
        String authid,
        String account,
        String name) {}
