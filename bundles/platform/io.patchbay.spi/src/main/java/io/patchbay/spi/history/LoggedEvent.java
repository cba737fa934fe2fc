package io.patchbay.spi.history;

import io.patchbay.wamp.Uri;

/**
 * An event in a log.
 *
 * @param timeMillis the time at which the publisher's node appended it, in epoch milliseconds
 * @param body the audience, details and payload as encoded by the core; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and shared to avoid copies
public record LoggedEvent(long publication, long timeMillis, Uri topic, byte[] body) {}
