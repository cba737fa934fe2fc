package io.patchbay.spi.token;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Read access to the stored tickets and OAuth 2 grants. A record is a JSON object with a unique
 * {@code id}, the fields of its {@link TokenBinding} and any fields of its issuer. One that the
 * parser rejects counts as absent.
 *
 * <p>A grant also has the fields of its {@link GrantRotation}, by which concurrent refreshes are
 * merged.
 */
public interface TokenRecords {
    /**
     * The optional field of a ticket with the time, in seconds since the epoch, after which its
     * record is removed even if its holder never returns.
     */
    String REMOVE_AT = "remove_at";

    /**
     * The optional field of a ticket that maps the IDs of the tickets it has replaced to the time,
     * in seconds since the epoch, at which their sessions end unless they have been renewed.
     */
    String REPLACED = "replaced";

    /**
     * The seconds after its expiry for which a record is not discarded. A node whose clock is
     * behind would take the removal for a revocation, and end sessions that have been renewed.
     */
    long DISCARD_DELAY_S = 60;

    /** Returns the record with the given key. */
    <T> Optional<T> find(TokenKey key, Function<ConfigReader, T> parser);

    /** Returns a modifiable list of a holder's records. */
    <T> List<T> findAll(TokenKind kind, Uri realm, String holder, Function<ConfigReader, T> parser);

    /** Changes that are committed atomically. Reads see them. Not thread-safe. */
    interface Transaction extends TokenRecords {

        /** Stores a record. If it replaces one with another {@code id}, that one is revoked. */
        void put(TokenKey key, Map<String, Object> json);

        /** Revokes a record, which also ends the sessions that presented it, on all nodes. */
        void remove(TokenKey key);

        /**
         * Removes an expired or evicted record after the commit of the other changes; until then,
         * reads still find it. Unlike {@link #remove}, it spares a successor that another node
         * stores under the same key.
         */
        void discard(TokenKey key);

        /**
         * Revokes the records of a holder that other nodes have stored or will store before they
         * receive this change. Call it after the known records have been removed.
         *
         * @param scope for OAuth 2 grants, the first element of their key's scope. For tickets, the
         *     realm of the sessions that requested them, or an empty string for all
         */
        void revokeUnseen(TokenKind kind, Uri realm, String holder, String scope);
    }
}
