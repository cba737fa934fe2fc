package io.patchbay.cluster;

import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.transport.Peer;
import io.patchbay.cluster.Link.Slot;
import io.patchbay.cluster.Refused.Reason;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The channels of those who talk to their like on other nodes: opened wherever both nodes have such
 * a user, by the node with the smaller name, and again when they break. Guarded by the lock of
 * {@link Links}; users are called without it.
 */
final class UserChannels {
    private static final Logger LOG = LoggerFactory.getLogger(UserChannels.class);

    private final Links links;
    private final Caller caller;
    private final LinkSettings settings;
    private final Map<String, ChannelUser> users = new TreeMap<>();

    UserChannels(Links links, Caller caller, LinkSettings settings) {
        this.links = links;
        this.caller = caller;
        this.settings = settings;
    }

    void add(ChannelUser user) {
        users.put(user.name(), user);
    }

    /** Whether that was one of them. */
    boolean remove(ChannelUser user) {
        return users.remove(user.name(), user);
    }

    /** By commas. */
    String names() {
        return String.join(",", users.keySet());
    }

    /** The other node opens a channel. */
    Supplier<Peer> admit(@Nullable Link link, Hello hello, LinkConnection connection)
            throws Refused {
        ChannelUser user = users.get(hello.user());
        var slot = new Slot(hello.user(), hello.index());
        if (link == null
                || !hello.node().equals(link.node())
                || user == null
                || hello.index() >= user.channels()
                || link.has(slot)) {
            throw new Refused(Reason.NOT_NOW, "there is no such channel now");
        }
        opened(link, slot, connection);
        return () -> user.open(connection, hello.node(), slot.index());
    }

    /** Opens what is missing between two nodes. */
    void open(Link link) {
        if (link.node() == null || !links.dials(link)) {
            return;
        }
        for (ChannelUser user : users.values()) {
            for (int i = 0; link.offers(user) && i < user.channels(); i++) {
                var slot = new Slot(user.name(), i);
                if (link.reserve(slot)) {
                    call(link, user, slot);
                }
            }
        }
    }

    private void call(Link link, ChannelUser user, Slot slot) {
        caller.call(
                link.address(),
                links.hello(slot.user(), slot.index()),
                (host, connection) -> {
                    welcomed(link, user, slot, host, connection);
                    return user.open(connection, host.node(), slot.index());
                },
                refused -> failed(link, slot, refused));
    }

    private void welcomed(
            Link link, ChannelUser user, Slot slot, Hello host, LinkConnection connection)
            throws Refused {
        synchronized (links) {
            if (!host.node().equals(link.node()) || users.get(user.name()) != user) {
                throw new Refused(Reason.NOT_NOW, "the channel is not needed any more");
            }
            links.checkIdentity(link.name(), host.address(), host.claim());
            opened(link, slot, connection);
        }
    }

    private void failed(Link link, Slot slot, Refused refused) {
        synchronized (links) {
            LOG.debug("No {} with {}: {}", slot, link.name(), refused.getMessage());
            link.release(slot);
            links.later(() -> open(link), 2);
        }
    }

    private void opened(Link link, Slot slot, LinkConnection connection) {
        connection.admit(
                link.traffic(),
                settings.heartbeat().multipliedBy(LinkSettings.CHANNEL_FACTOR),
                settings.silence().multipliedBy(LinkSettings.CHANNEL_FACTOR));
        link.open(slot, connection);
        connection.channel().closeFuture().addListener(gone -> closed(link, slot, connection));
    }

    private void closed(Link link, Slot slot, LinkConnection connection) {
        synchronized (links) {
            link.closed(slot, connection);
            links.later(() -> open(link), 1);
        }
    }
}
