package io.patchbay.cluster;

import io.patchbay.api.transport.Peer;
import io.patchbay.cluster.Refused.Reason;

import java.util.function.Consumer;

/** The side of the node that dials. */
final class Introduction extends Greeting {
    /** Takes a connection that the other node has welcomed. */
    interface Guest {
        /**
         * Called on the loop of the connection, which is then admitted.
         *
         * @param host who the other node is, and its address
         * @return what takes its messages
         * @throws Refused if it is not the one that was looked for
         */
        Peer welcomed(Hello host, LinkConnection connection) throws Refused;
    }

    private final Hello hello;
    private final Guest guest;
    private final Consumer<Refused> refused;
    private boolean greeted;

    Introduction(LinkConnection connection, Hello hello, Guest guest, Consumer<Refused> refused) {
        super(connection);
        this.hello = hello;
        this.guest = guest;
        this.refused = refused;
    }

    @Override
    void heard(Words words) throws Refused {
        if (words.has("refused")) {
            throw new Refused(
                    Reason.of(words.get("refused")), words.get("because"), words.get("name"));
        }
        if (!greeted) {
            if (!words.get("patchbay").equals("cluster")) {
                throw new Refused(Reason.MALFORMED, "it is no node of a cluster");
            }
            greeted = true;
            connection().send(hello.words(words.get("nonce")));
            return;
        }
        Hello host = Hello.of(words);
        if (!host.cluster().equals(hello.cluster())) {
            throw new Refused(Reason.CLUSTER, "it is of the cluster '" + host.cluster() + "'");
        }
        checkWho(host);
        Peer peer = guest.welcomed(host, connection());
        succeeded();
        connection().attach(peer);
    }

    @Override
    void failed(Refused why) {
        refused.accept(why);
    }
}
