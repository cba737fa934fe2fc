package io.patchbay.spi.history;

import io.patchbay.spi.realm.Quota;

import org.osgi.annotation.versioning.ConsumerType;

/** The client for which a log is read. Called on the thread of the logs; must not block. */
@ConsumerType
public interface EventReader {
    /** Returns whether the event matches the client's topic and has the client in its audience. */
    boolean accepts(LoggedEvent event);

    /** Charges a result to the client's memory. The request fails if this returns false. */
    boolean tryReserve(long bytes);

    /** Called when a quota refuses the client's durable subscription. */
    default void onQuotaExceeded(Quota quota) {}
}
