package io.patchbay.bridge.queue;

/**
 * An event that could not be sent, or a broker record that could not be published.
 *
 * @param id the ID within the dead-letter queue
 * @param time the time of the failure in milliseconds since the epoch
 * @param cause a human-readable reason
 * @param content the event or record, as encoded by its mapping
 */
public record DeadLetter(long id, long time, String cause, byte[] content) {}
