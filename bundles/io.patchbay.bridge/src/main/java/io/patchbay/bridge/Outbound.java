package io.patchbay.bridge;

import io.patchbay.api.bridge.Link;
import io.patchbay.api.bridge.Options;
import io.patchbay.api.bridge.Sender;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.Event;
import io.patchbay.bridge.queue.EventCodec;
import io.patchbay.bridge.queue.MemoryOutbox;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.takeover.Replicator;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Brings events that are published on this node to a broker. */
final class Outbound extends Mapping {
    private static final Logger LOG = LoggerFactory.getLogger(Outbound.class);

    /** How many dead letters are replayed in one step. */
    private static final int AT_ONCE = 1000;

    private static final long WORD_NANOS = 50_000_000;

    private final Ear ear;
    private volatile boolean hasHeir;

    /** Whether nothing can be taken out of the queue, or be noted there, any more. */
    private volatile boolean hasFailed;

    private volatile @Nullable Outbox outbox;
    private volatile Collector.@Nullable Work collecting;
    private volatile @Nullable Courier courier;
    private volatile Replicator.@Nullable Lead leading;

    /**
     * @param ear is closed with it
     */
    Outbound(MappingSpec spec, LinkKeeper link, Surroundings around, Figures figures, Ear ear)
            throws IOException {
        super(spec, link, around, figures);
        this.ear = ear;
    }

    @Override
    void serve() throws IOException, InterruptedException {
        try (Outbox opened = openOutbox(spec().delivery());
                Replicator.Lead lead = lead(opened);
                Collector.Work work =
                        ear.collector()
                                .begin(opened, room(), () -> copied(lead), this::wakeCourier)) {
            outbox = opened;
            hasFailed = false;
            collecting = work;
            leading = lead;
            serveLinks();
        } finally {
            if (outbox instanceof MemoryOutbox discarded && discarded.size() > 0) {
                figures.droppedOnce.add(discarded.size());
                LOG.warn(
                        "Mapping {} stopped; dropping {} queued at-most-once events",
                        spec().name(),
                        discarded.size());
            }
            leading = null;
            collecting = null;
            outbox = null;
        }
    }

    private Collector.Room room() {
        MappingSpec.Delivery delivery = spec().delivery();
        return new Collector.Room(delivery.queueBytes(), delivery.whenFull(), terms());
    }

    /** What nobody would repeat is on no other node either. */
    private Replicator.@Nullable Lead lead(Outbox opened) throws IOException {
        return opened instanceof DurableOutbox durable
                ? around.replicator().lead(spec().name(), durable, queue(), this::take)
                : null;
    }

    /** What publishers wait for who want their events to be on two nodes. */
    private CompletionStage<Void> copied(Replicator.@Nullable Lead lead) {
        return lead == null || spec().delivery().copies() == 1
                ? CompletableFuture.completedFuture(null)
                : lead.copied();
    }

    /**
     * Takes over what another node had queued, but leaves half of the room to who publishes here.
     */
    private CompletionStage<Void> take(List<Event> events) {
        Outbox opened = outbox;
        if (opened == null || opened.bytes() > spec().delivery().queueBytes() / 2) {
            return CompletableFuture.failedFuture(new IOException("there is no room now"));
        }
        return keep(events).thenRun(() -> figures.takenOver.add(events.size()));
    }

    private CompletableFuture<Void> keep(List<Event> events) {
        return CompletableFuture.allOf(
                events.stream()
                        .map(event -> ear.collector().add(event).toCompletableFuture())
                        .toArray(CompletableFuture[]::new));
    }

    @Override
    Optional<Ear> bequeath(MappingSpec.Match wanted) {
        hasHeir = ear.hears(wanted);
        return hasHeir ? Optional.of(ear) : Optional.empty();
    }

    /** Makes the router reject this mapping's events until the bundle has restarted. */
    void suspend() {
        ear.suspend();
    }

    @Override
    void end() {
        if (!hasHeir) {
            ear.close();
        }
    }

    @Override
    void afterEnd() {
        Collector.Work work = collecting;
        if (work != null) {
            work.close(); // the thread is stuck, and somebody else may write to the queue now
        }
        if (!hasHeir) {
            ear.collector().refuseRest();
        }
    }

    private Outbox openOutbox(MappingSpec.Delivery delivery) throws IOException {
        return delivery.isRepeated()
                ? new DurableOutbox(queue(), around.formats())
                : new MemoryOutbox();
    }

    private Path queue() {
        return folder().resolve("queue");
    }

    @Override
    String lack() {
        return ear.lack();
    }

    /** After a failure of the disk all is opened anew. */
    @Override
    boolean isOver() {
        Collector.Work work = collecting;
        return isClosed() || hasFailed || (work != null && work.hasFailed());
    }

    @Override
    void serve(Link open) throws Exception {
        awaitWord();
        Outbox from = Objects.requireNonNull(outbox);
        var maker = maker(open);
        Options options = maker.options();
        Sender sender = open.sender(senderName(), options);
        if (!options.unread().isEmpty()) {
            LOG.warn("Mapping {}: nobody knows {}", spec().name(), options.unread());
        }
        succeed();
        var failures = new Failures(from, letters, new EventCodec(around.formats()));
        var working = new Courier(from, maker, sender, terms(), figures, failures);
        try {
            send(working, sender, from);
        } catch (IOException e) {
            hasFailed = spec().delivery().isRepeated(); // what is in memory would be lost
            throw e;
        }
    }

    private void send(Courier working, Sender sender, Outbox from) throws IOException {
        courier = working;
        try {
            working.run(() -> !hasLink());
        } finally {
            courier = null;
            boolean wasInterrupted = Thread.interrupted(); // nothing that follows may notice
            LOG.debug("{} stops sending, interrupted: {}", spec().name(), wasInterrupted);
            try {
                working.end();
            } finally {
                sender.close();
                figures.droppedOnce.add(from.rewind());
            }
        }
    }

    /** Each node sends by itself: brokers take two of one name for one, and end the other. */
    private String senderName() {
        String node = around.owners().node();
        return node.isEmpty() ? spec().name() : spec().name() + "-" + node;
    }

    /** What another node has sent while this one was away is not to be sent again. */
    private void awaitWord() throws InterruptedException {
        Replicator.Lead lead = leading;
        while (lead != null && lead.isWaiting() && hasLink()) {
            link.pause(WORD_NANOS);
        }
    }

    private ParcelMaker maker(Link open) throws Exception {
        var words = Vocabulary.of(open, around.broker());
        var route = new Route(around.origin(), spec().link());
        return new ParcelMaker(spec(), words, route, around.formats(), figures);
    }

    private void wakeCourier() {
        Courier working = courier;
        if (working != null) {
            working.wake();
        }
    }

    @Override
    void wake() {
        super.wake();
        wakeCourier();
    }

    @Override
    Depth depth() {
        Outbox opened = outbox;
        return opened == null
                ? new Depth(0, 0, 0)
                : new Depth(opened.size(), opened.bytes(), opened.oldest());
    }

    @Override
    long left() throws IOException {
        try (var queue = new DurableOutbox(queue(), around.formats())) {
            return super.left() + queue.size();
        }
    }

    @Override
    int replay(Collection<Long> ids) throws IOException {
        int replayed = 0;
        var wanted = new HashSet<>(ids(ids));
        List<DeadLetter> some = letters.list(-1, AT_ONCE);
        while (!some.isEmpty()) {
            replayed += replay(some, wanted);
            some = letters.list(some.getLast().id(), AT_ONCE);
        }
        return replayed;
    }

    private int replay(List<DeadLetter> some, Set<Long> wanted) throws IOException {
        var codec = new EventCodec(around.formats());
        var replayed = new ArrayList<Long>();
        var events = new ArrayList<Event>();
        for (DeadLetter letter : some) {
            Optional<Event> event =
                    wanted.contains(letter.id()) ? codec.read(letter.content()) : Optional.empty();
            if (event.isPresent()) {
                replayed.add(letter.id());
                events.add(event.get().now());
            }
        }
        try {
            keep(events).join();
        } catch (CompletionException e) {
            throw new IOException("the queue takes no more", e);
        }
        return letters.remove(replayed);
    }

    @Override
    Map<String, Object> show(DeadLetter letter) {
        var shown = new LinkedHashMap<String, Object>();
        try {
            Event event = new EventCodec(around.formats()).read(letter.content()).orElseThrow();
            shown.put("topic", event.topic());
            shown.put("publication_id", event.publication());
            shown.put("timestamp", event.timestamp());
            shown.put("args", event.payload().args());
            shown.put("kwargs", event.payload().kwargs());
        } catch (IOException | RuntimeException e) {
            shown.put("unreadable", e.toString());
        }
        return shown;
    }
}
