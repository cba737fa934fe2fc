package io.patchbay.cluster;

import io.patchbay.api.transport.Peer;
import io.patchbay.cluster.Refused.Reason;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.function.Supplier;

/** The side of the node that was dialed. */
final class Reception extends Greeting {
    /** Decides who may come in. Any thread. */
    interface Host {
        /** What this node says of itself. */
        Hello self();

        /**
         * Lets a connection in, which is then admitted.
         *
         * @return what takes its messages, to be asked for once the other was told
         * @throws Refused if not
         */
        Supplier<Peer> admit(Hello hello, LinkConnection connection) throws Refused;
    }

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BITS = 128;

    private final Host host;
    private final Refusals refusals;
    private final String nonce = new BigInteger(NONCE_BITS, RANDOM).toString(Character.MAX_RADIX);

    Reception(LinkConnection connection, Host host, Refusals refusals) {
        super(connection);
        this.host = host;
        this.refusals = refusals;
        connection.send(
                Words.of(
                        "patchbay",
                        "cluster",
                        "oldest",
                        Integer.toString(Hello.OLDEST),
                        "newest",
                        Integer.toString(Hello.NEWEST),
                        "nonce",
                        nonce));
    }

    @Override
    void heard(Words words) throws Refused {
        int version = Hello.common(words);
        Hello hello = Hello.of(words);
        if (!words.get("nonce").equals(nonce)) {
            throw new Refused(Reason.REPLAYED, "it greeted as " + hello.node() + " did before");
        }
        String own = host.self().cluster();
        if (!hello.cluster().equals(own)) {
            throw new Refused(
                    Reason.CLUSTER,
                    "%s is of the cluster '%s', this node of '%s'"
                            .formatted(hello.node(), hello.cluster(), own));
        }
        checkWho(hello);
        Supplier<Peer> peer = host.admit(hello, connection());
        succeeded();
        connection().send(host.self().welcome(version));
        connection().attach(peer.get());
    }

    @Override
    void failed(Refused refused) {
        refusals.add(connection().info().remote(), refused);
        connection()
                .send(
                        Words.of(
                                "refused",
                                refused.reason().label(),
                                "name",
                                refused.reason().isFault() ? "" : host.self().node().name(),
                                "because",
                                String.valueOf(refused.getMessage())));
    }
}
