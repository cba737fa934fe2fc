package io.patchbay.cluster;

import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.Node;
import io.patchbay.cluster.Refused.Reason;

/**
 * Who opens a connection, and what for.
 *
 * @param cluster the name of the cluster
 * @param address where the node can be reached, as {@code host:port}
 * @param user whose channel it is, or {@link #CONTROL}
 * @param index which of the user's channels
 * @param claim the cluster identity of the node
 */
record Hello(String cluster, Node node, String address, String user, int index, Claim claim) {
    /** The connection by which two nodes know of each other. No user has such a name. */
    static final String CONTROL = ".control";

    /** What this version speaks: a node of the next one speaks this too. */
    static final int OLDEST = 1;

    static final int NEWEST = 1;

    private static final int TEXT_MAX = 255;

    /**
     * @param nonce what the other node has asked for, so that nobody can greet with what he heard
     */
    Words words(String nonce) {
        return Words.of(
                "oldest",
                Integer.toString(OLDEST),
                "newest",
                Integer.toString(NEWEST),
                "nonce",
                nonce,
                "cluster",
                cluster,
                "name",
                node.name(),
                "run",
                Long.toString(node.run()),
                "address",
                address,
                "user",
                user,
                "identity",
                claim.encode(),
                "index",
                Integer.toString(index));
    }

    /** The answer to one who may come in. */
    Words welcome(int version) {
        return Words.of(
                "version",
                Integer.toString(version),
                "cluster",
                cluster,
                "name",
                node.name(),
                "run",
                Long.toString(node.run()),
                "identity",
                claim.encode(),
                "address",
                address);
    }

    /**
     * What such words say.
     *
     * @throws Refused if something is missing
     */
    static Hello of(Words words) throws Refused {
        String name = words.get("name");
        String address = words.get("address");
        long run = words.number("run");
        if (name.isEmpty() || name.length() > TEXT_MAX || address.length() > TEXT_MAX || run < 0) {
            throw new Refused(Reason.MALFORMED, "a greeting without a name");
        }
        return new Hello(
                words.get("cluster"),
                new Node(name, run),
                address,
                words.get("user"),
                Math.clamp(words.number("index"), 0, Integer.MAX_VALUE),
                claimOf(words));
    }

    /** Reads a peer's cluster identity. Versions that predate cluster IDs send none. */
    static Claim claimOf(Words words) throws Refused {
        try {
            return words.has("identity") ? Claim.decode(words.get("identity")) : Claim.LEGACY;
        } catch (IllegalArgumentException e) {
            throw new Refused(Reason.MALFORMED, "malformed cluster identity");
        }
    }

    /**
     * The newest version that both speak.
     *
     * @throws Refused if there is none
     */
    static int common(Words words) throws Refused {
        long oldest = words.number("oldest");
        long newest = words.number("newest");
        if (newest < OLDEST || oldest > NEWEST) {
            throw new Refused(
                    Reason.VERSION,
                    "it speaks versions %d to %d of the protocol of links, this node %d to %d"
                            .formatted(oldest, newest, OLDEST, NEWEST));
        }
        return (int) Math.min(newest, NEWEST);
    }
}
