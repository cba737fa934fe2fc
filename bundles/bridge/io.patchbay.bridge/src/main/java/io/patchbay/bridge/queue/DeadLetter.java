package io.patchbay.bridge.queue;

/**
 * An event that could not be sent, or a broker record that could not be published.
 *
 * @param id the ID within the dead-letter queue
 * @param time the time of the failure in milliseconds since the epoch
 * @param cause a human-readable reason
 * @param content the event or record, as encoded by its mapping
 */
public record DeadLetter(long id, long time, String cause, byte[] content) {
    /** Creates a dead letter for a failure that has just occurred. The queue assigns the ID. */
    public static DeadLetter of(String cause, byte[] content) {
        return new DeadLetter(0, System.currentTimeMillis(), cause, content);
    }
}
