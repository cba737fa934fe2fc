package io.patchbay.bridge;

import io.patchbay.api.bridge.Link;
import io.patchbay.api.bridge.Options;
import io.patchbay.api.bridge.Parcel;
import io.patchbay.api.bridge.Source;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.spec.MappingSpec;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/** Brings a broker's records into a realm, on the node that is to do it. */
final class Inbound extends Mapping {
    private static final Logger LOG = LoggerFactory.getLogger(Inbound.class);
    private static final String ENCODING = "encoding";
    private static final long CLOSE_POLL_NANOS = 100_000_000;

    private final Runnable onOtherOwners = this::giveAway;
    private volatile List<Integer> served = List.of();
    private volatile List<Importer> taking = List.of();
    private volatile boolean hasGivenAway;
    private volatile boolean isStopping;
    private volatile List<Source> receiving = List.of();

    Inbound(MappingSpec spec, LinkKeeper link, Surroundings around, Figures figures)
            throws IOException {
        super(spec, link, around, figures);
        around.owners().add(onOtherOwners);
    }

    @Override
    void end() {
        around.owners().remove(onOtherOwners);
        isStopping = true;
        closeImporters();
    }

    @Override
    boolean isOver() {
        return isStopping;
    }

    /** Stops accepting records from the current sources, which the mapping's thread then closes. */
    void closeImporters() {
        taking.forEach(Importer::close);
        hasGivenAway = true;
        wake();
    }

    /** Waits until the closed importers have stopped publishing. Does not wait for the broker. */
    void awaitSettled() {
        taking.forEach(Importer::awaitSettled);
    }

    @Override
    void serve() throws InterruptedException {
        serveLinks();
        while (!isClosed()) {
            link.pause(CLOSE_POLL_NANOS); // stopped ahead of the sinks
        }
    }

    /** What comes now for another node is not taken any more, so that it comes to that one. */
    private void giveAway() {
        if (!shards().containsAll(served)) {
            closeImporters();
        }
        wake();
    }

    /** The shards that this node is to receive for. */
    private List<Integer> shards() {
        var mine = new ArrayList<Integer>();
        for (int shard = 0; shard < spec().shards(); shard++) {
            if (around.owners().isMine(spec().name(), shard)) {
                mine.add(shard);
            }
        }
        return mine;
    }

    @Override
    void serve(Link open) throws Exception {
        var from = new LinkedHashMap<>(Objects.requireNonNull(spec().from()));
        String encoding = Options.of(from).choice(ENCODING, Encoding.NAMES);
        from.remove(ENCODING);
        var words = Vocabulary.of(open, around.broker());
        var route = new Route(around.origin(), spec().link());
        var maker = new EventMaker(spec(), encoding, words, route, around.formats(), figures);
        try (var feed = new Feed(around.sessions(), maker.realm())) {
            while (hasLink()) {
                List<Integer> shards = shards();
                receive(open, from, maker, feed, shards);
            }
        }
    }

    /** Receives for these shards until they are others. */
    private void receive(
            Link open, Map<String, Object> from, EventMaker maker, Feed feed, List<Integer> shards)
            throws Exception {
        hasGivenAway = false;
        served = shards;
        var importers = new ArrayList<Importer>();
        var sources = new ArrayList<Source>();
        try {
            for (Integer shard : shards) {
                var importer =
                        new Importer(
                                maker, feed, terms(), figures, letters, around.isRoutingReady());
                importers.add(importer);
                taking = List.copyOf(importers);
                if (!hasLink()) {
                    return; // a concurrent closeImporters() may have missed this importer
                }
                Options options = Options.of(from);
                Source source = open.source(spec().name(), shard, options, importer);
                sources.add(source);
                importer.connect(source);
                LOG.debug("{} receives for shard {}", spec().name(), shard);
                if (!options.unread().isEmpty()) {
                    LOG.warn("Mapping {}: nobody knows {}", spec().name(), options.unread());
                }
            }
            receiving = List.copyOf(sources);
            succeed();
            while (hasLink() && !hasGivenAway && shards.equals(shards())) {
                link.pause(1_000_000_000);
            }
        } finally {
            boolean wasInterrupted = Thread.interrupted(); // nothing that follows may notice
            LOG.debug("{} stops receiving, interrupted: {}", spec().name(), wasInterrupted);
            receiving = List.of();
            importers.forEach(Importer::close);
            importers.forEach(Importer::awaitSettled);
            sources.forEach(Source::close);
            taking = List.of();
        }
    }

    @Override
    String lack() {
        if (!around.isRoutingReady().getAsBoolean()) {
            return "waiting for the router to start";
        }
        return receiving.stream()
                .flatMap(source -> source.trouble().stream())
                .findFirst()
                .orElse("");
    }

    @Override
    Depth depth() {
        return new Depth(taking.stream().mapToInt(Importer::held).sum(), 0, 0);
    }

    @Override
    long lag() {
        return receiving.stream().mapToLong(Source::lag).sum();
    }

    @Override
    int replay(Collection<Long> ids) throws IOException {
        List<Importer> present = taking;
        if (present.isEmpty()) {
            throw new IOException("this node does not receive for the mapping now");
        }
        int replayed = 0;
        Throwable failure = null;
        var wanted = new HashSet<>(ids(ids));
        for (DeadLetter letter : letters.list(-1, Integer.MAX_VALUE)) {
            if (failure instanceof TimeoutException) {
                break; // the others would wait as long
            }
            if (wanted.contains(letter.id())) {
                try {
                    Parcel parcel = ParcelCodec.read(letter.content());
                    present.getFirst().replay(parcel).toCompletableFuture().join();
                    replayed += letters.remove(List.of(letter.id()));
                } catch (CompletionException e) {
                    failure = Causes.of(e);
                }
            }
        }
        if (replayed == 0 && failure != null) {
            throw new IOException("nothing was taken: " + Causes.words(failure), failure);
        }
        return replayed;
    }

    @Override
    Map<String, Object> show(DeadLetter letter) {
        try {
            return ParcelCodec.shown(letter.content());
        } catch (IOException e) {
            return Map.of("unreadable", e.toString());
        }
    }
}
