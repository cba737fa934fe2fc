package io.patchbay.spi.presence;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletableFuture;

/**
 * The member lists of one realm on this node. Confined to the thread of its {@link
 * PresenceContext}.
 *
 * <p>A read completes its future within 20 seconds with a page, as the reference of {@code
 * wamp.presence.read} describes it, or with a {@link WampException}. The core charges the waiting
 * read, and may complete the future on any thread to abandon it.
 */
@ProviderType
public interface RealmPresence {
    /** The heap bytes that an entry may use, apart from its topic, authid and data. */
    int ENTRY_BYTES = 2560;

    /**
     * A session in a topic. The core charges it to the session.
     *
     * @param time when the session set the data, in epoch microseconds
     */
    record Entry(long session, String authid, Dict data, long time) {}

    /** Adds or replaces the entry of a local session. */
    void enter(Uri topic, Entry entry);

    /** Removes the entry of a local session, if it has one. */
    void leave(Uri topic, long session);

    /**
     * Reads the users of all nodes, for a client.
     *
     * @param after the untrusted position of the previous page, or {@code null} to start
     */
    void read(Uri topic, @Nullable String after, CompletableFuture<Dict> page);

    /** Reads the sessions of this node, for a {@link PresenceContext#query} of another one. */
    void readLocal(Uri topic, @Nullable String after, CompletableFuture<Dict> page);
}
