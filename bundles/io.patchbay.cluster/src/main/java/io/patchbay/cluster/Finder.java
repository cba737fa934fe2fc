package io.patchbay.cluster;

import io.patchbay.api.transport.Loop;
import io.patchbay.cluster.Refused.Reason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Looks for nodes that are not linked: at the seeds, and where nodes were before. It never gives
 * up, so that a network that was split becomes one again, whoever was on which side. Any thread.
 */
final class Finder {
    private static final Logger LOG = LoggerFactory.getLogger(Finder.class);
    private static final Duration SEARCHING = Duration.ofSeconds(1);
    private static final Duration LINKED = Duration.ofSeconds(5);

    private static final int STATUS_ROUNDS = 12;

    private final Links links;
    private volatile Seeds seeds;
    private final Loop loop;
    private final Consumer<String> nameTaken;
    private final Set<String> own = ConcurrentHashMap.newKeySet();
    private final Set<String> told = ConcurrentHashMap.newKeySet();
    private int rounds;
    private volatile boolean closed;

    /**
     * @param nameTaken told, each time, that there is another node of this name, and where
     */
    Finder(Links links, Seeds seeds, Loop loop, Consumer<String> nameTaken) {
        this.links = links;
        this.seeds = seeds;
        this.loop = loop;
        this.nameTaken = nameTaken;
    }

    void start() {
        loop.execute(this::look);
    }

    /** From now on other nodes may be there. */
    void lookAt(Seeds others) {
        seeds = others;
        loop.execute(this::greet);
    }

    void close() {
        closed = true;
    }

    private void look() {
        if (closed) {
            return;
        }
        boolean linked = links.all().stream().anyMatch(link -> link.node() != null);
        loop.schedule(this::look, linked ? LINKED : SEARCHING);
        if (++rounds % STATUS_ROUNDS == 0) {
            links.tellStatus();
        }
        greet();
    }

    private void greet() {
        if (seeds.entries().isEmpty() && links.all().isEmpty()) {
            links.seedsResolved(Map.of());
        } else if (!closed) {
            Thread.ofVirtual().name("patchbay-cluster-find").start(this::greetAll);
        }
    }

    private void greetAll() {
        for (String address : missing()) {
            links.introduce(address, refused -> refused(address, refused));
        }
    }

    private Set<String> missing() {
        Map<String, List<String>> hosts = seeds.addresses(this::tellTrouble);
        links.seedsResolved(hosts);
        var missing = new LinkedHashSet<String>();
        hosts.values().forEach(missing::addAll);
        own.retainAll(missing);
        var present = new LinkedHashSet<String>();
        for (Link link : links.all()) {
            (link.node() == null ? missing : present).add(link.address());
        }
        missing.removeAll(present);
        missing.removeAll(own);
        return missing;
    }

    private void tellTrouble(String trouble) {
        if (told.add(trouble)) {
            LOG.warn("Cluster: of the seeds, {}", trouble);
        }
    }

    private void refused(String address, Refused refused) {
        if (refused.reason() == Reason.SELF) {
            own.add(address);
        } else if (refused.reason() == Reason.NAME_TAKEN) {
            nameTaken.accept(String.valueOf(refused.getMessage()));
        } else if (refused.reason() != Reason.NOT_NOW && told.add(address + refused.getMessage())) {
            LOG.warn("Cluster: no link with {}: {}", address, refused.getMessage());
        }
    }
}
