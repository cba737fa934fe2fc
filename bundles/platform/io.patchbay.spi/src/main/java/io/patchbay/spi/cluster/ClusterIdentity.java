package io.patchbay.spi.cluster;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Identifies the cluster that this node's records belong to, and its members. The replication
 * bundle registers this service, and the cluster bundle consults it in every handshake. Thread-safe
 * and non-blocking.
 */
@ProviderType
public interface ClusterIdentity {
    /** The progress of a node towards membership of a cluster. */
    enum State {
        /** Has no cluster ID, and may join or initialize a cluster. */
        EMPTY,
        /** Has no cluster ID, but knows that a cluster exists and must not initialize another. */
        JOINING,
        /** Was initialized alone, has never linked, and holds only defaults and file imports. */
        PROVISIONAL,
        /** Belongs to its cluster permanently. */
        ESTABLISHED
    }

    /**
     * The identity that a node presents to its peers.
     *
     * @param id the creation time in epoch milliseconds (12 hex digits), a hyphen and 16 random hex
     *     digits; empty in the states {@code EMPTY} and {@code JOINING}
     */
    record Claim(State state, String id) {
        /** The claim of a node with an empty store. */
        public static final Claim EMPTY = new Claim(State.EMPTY, "");

        /** Throws {@link IllegalArgumentException} if the ID is not valid for the state. */
        public Claim {
            boolean hasId = state == State.PROVISIONAL || state == State.ESTABLISHED;
            if (hasId ? !id.matches("[0-9a-f]{12}-[0-9a-f]{16}") : !id.isEmpty()) {
                throw new IllegalArgumentException("Invalid cluster ID for state " + state);
            }
        }

        /**
         * Parses the result of {@link #encode}.
         *
         * @throws IllegalArgumentException if the text is malformed
         */
        public static Claim decode(String text) {
            String[] parts = text.split(":", 2);
            return new Claim(State.valueOf(parts[0]), parts.length < 2 ? "" : parts[1]);
        }

        /** Returns the form used on disk and on the wire. */
        public String encode() {
            return state + ":" + id;
        }
    }

    /** The outcome of comparing two claims. */
    enum Verdict {
        /** The nodes may link. */
        ACCEPT,
        /** This node is discarding its defaults; a later attempt can succeed. */
        RETRY,
        /** The peer will discard its defaults when it sees this node's claim. */
        PEER_MUST_RESET,
        /** The nodes belong to different clusters and must not link. */
        MISMATCH
    }

    /**
     * The replicated member list, as node names.
     *
     * @param active the nodes that must confirm a deletion before its tombstone is purged
     * @param removed the nodes that were expelled and have not rejoined with an empty store
     * @param resigned those of them that have removed themselves, after handing over their data
     */
    record Members(Set<String> active, Set<String> removed, Set<String> resigned) {}

    /** Returns the member list, which is empty if the store has never been replicated. */
    Members members();

    /**
     * Removes a node from the member list of the whole cluster. It cannot rejoin with its data.
     *
     * @return a stage that completes when the change is durable on this node
     */
    CompletionStage<Void> expel(String node);

    /** Tells an operator what to do with a node that another one has removed. */
    String EXPELLED_MESSAGE =
            "this node was expelled from the cluster; stop it, and to let it rejoin, remove data/store* and start it";

    /** How far this node has removed itself from the member list. */
    enum Resignation {
        /** It has not resigned. */
        NONE,
        /** It has resigned, which is permanent. The store refuses commits. */
        PENDING,
        /** Another node has stored the resignation. */
        CONFIRMED,
        /** It cannot resign, because another node has removed it. */
        EXPELLED
    }

    /**
     * Removes this node from the member list, but only if the given nodes have all its records. The
     * stage completes in either case, and fails if the store cannot be written.
     */
    CompletionStage<Void> resign(Set<String> remaining);

    /**
     * Returns the state after all earlier calls of {@link #resign}, including those before a
     * restart.
     */
    CompletionStage<Resignation> resignation();

    /** Returns the name under which this node is a member, or empty if it does not replicate. */
    Optional<String> memberName();

    /** Returns this node's current claim. */
    Claim claim();

    /**
     * Compares an authenticated peer's claim with this node's. A node without a cluster ID adopts
     * the peer's, and a provisional node may start to discard its records.
     */
    Verdict negotiate(Claim peer);
}
