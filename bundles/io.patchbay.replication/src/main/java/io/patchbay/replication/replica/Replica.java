package io.patchbay.replication.replica;

import io.patchbay.api.store.Change;
import io.patchbay.api.store.WriteOrigin;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * One of several nodes that have the same records. It is told what happens, one thing after the
 * other; then {@link #take} says what is to be done, and nothing else may happen before the changes
 * in that are on the disk. For one thread at a time.
 */
public final class Replica {
    private static final int ADOPTED_AT_ONCE = 1000;

    private final Surroundings surroundings;
    private final Records records;
    private final Ledger ledger;
    private final Members members;
    private final Holders holders;
    private final Exchange exchange;
    private final Set<Name> touched = new LinkedHashSet<>();
    private Iterator<Name> unknown = Collections.emptyIterator();
    private Self self;

    /**
     * What a replica lives in.
     *
     * @param node its name
     * @param incarnation of the store
     * @param millis this node's clock
     * @param pageBytes about how much is sent at once
     */
    public record Surroundings(
            String node,
            String incarnation,
            Disk disk,
            LongSupplier millis,
            RandomGenerator random,
            Weights weights,
            int pageBytes,
            Figures figures) {
        private int weight(String map, String key, byte @Nullable [] value) {
            return map.equals(Members.MAP) ? Members.weight(value) : weights.of(map, key, value);
        }
    }

    /**
     * Reads what is on the disk.
     *
     * @param isInUse whether the records are in use here already, so that others may have them
     */
    public Replica(Surroundings surroundings, boolean isInUse) {
        this.surroundings = surroundings;
        Disk disk = surroundings.disk();
        this.records = new Records(disk);
        this.ledger =
                new Ledger(
                        records,
                        new Stamps(surroundings.millis()),
                        surroundings::weight,
                        surroundings.figures());
        this.members = new Members(disk, records);
        this.holders = new Holders(records);
        this.exchange = new Exchange(this, surroundings, ledger, members, holders);
        boolean isWhole = ledger.load(disk);
        Self before = Self.read(disk);
        if (before == null) {
            this.self = new Self(newActor(), surroundings.incarnation(), false, false);
        } else if (isWhole && before.incarnation().equals(surroundings.incarnation())) {
            boolean isRenamed = !before.actor().node().equals(surroundings.node());
            this.self = ledger.hasForgotten() || isRenamed ? before.with(newActor()) : before;
        } else {
            this.self = new Self(newActor(), surroundings.incarnation(), false, false);
            write(List.of(self.change())); // others may already know of that member
        }
        if (self.isBegun() || isInUse) {
            begin();
        }
    }

    /** Whether a map holds what replicas keep for themselves. */
    public static boolean isOwn(String map) {
        return map.startsWith(Records.VERSIONS)
                || map.startsWith("replication.")
                || map.startsWith(Ledger.LOCAL + "replication.");
    }

    /** Returns whether the records of a map are replicated. */
    public static boolean isShared(String map) {
        return Ledger.isShared(map);
    }

    /** Where is kept how a record came about that is changed so; to ask whether it can be. */
    public static Change beside(Change change) {
        return Records.versions(Name.of(change)).change(null);
    }

    /** The records that a message brings, as if they were removed. */
    public static List<Change> brought(Message message) {
        List<Item> items =
                switch (message) {
                    case Message.News news -> news.items();
                    case Message.Page page -> page.items();
                    default -> List.of();
                };
        return items.stream().map(item -> item.name().change(null)).toList();
    }

    /** Whether the records on the disk were ever shared, or are an incomplete copy. */
    public static boolean wasShared(Disk disk) {
        return Self.read(disk) != null || !new Holders(new Records(disk)).isEmpty();
    }

    /** Whether there are any records on the disk that would be shared. */
    public static boolean isUsed(Disk disk) {
        return disk.maps().stream().filter(Ledger::isShared).anyMatch(map -> !disk.isEmpty(map));
    }

    private Actor newActor() {
        return new Actor(surroundings.node(), surroundings.random().nextLong() >>> 16);
    }

    Self self() {
        return self;
    }

    /** From now on the records of this node are among those that all share. */
    void begin() {
        become(self.isBegun() ? self : self.begun());
        if (!self.isAdopted()) {
            unknown = ledger.unknown(surroundings.disk()).iterator();
        }
        write(members.joining(self.actor()));
    }

    /** The records of this node are those of another one, which was asked for all. */
    void copied() {
        for (Name name : ledger.unknown(surroundings.disk())) {
            records.put(name, (byte[]) null);
        }
        become(self.begun().adopted());
        write(members.joining(self.actor()));
    }

    private void become(Self other) {
        self = other;
        if (self.isBegun()) {
            holders.clear();
        }
        write(List.of(self.change()));
    }

    /** Others know changes that this node has forgotten: it must not number anew what they know. */
    void rename() {
        surroundings.figures().rollbacks.increment();
        become(self.with(newActor()));
        write(members.joining(self.actor()));
    }

    /** Whether records wait to be taken over that were there before any was shared. */
    public boolean isAdopting() {
        return unknown.hasNext();
    }

    /** Takes some of them over. Before that is done no channel may be opened. */
    public void adopt() {
        var names = new ArrayList<Name>();
        while (unknown.hasNext() && names.size() < ADOPTED_AT_ONCE) {
            names.add(unknown.next());
        }
        ledger.adopt(self.actor(), names);
        if (!unknown.hasNext()) {
            become(self.adopted());
        }
    }

    /** Whether this node has the shared records, or has made the first ones. */
    public boolean isBegun() {
        return self.isBegun();
    }

    /** Whether the others have expelled this node. */
    public boolean isExpelled() {
        return exchange.isExpelled();
    }

    /** Changes that are made here. */
    public void write(List<Change> changes) {
        ledger.write(self.actor(), changes, touched);
    }

    /** Applies local changes with an explicit origin. */
    public void write(List<Change> changes, WriteOrigin origin) {
        ledger.write(self.actor(), changes, origin, touched);
    }

    /**
     * Adds a condition for starting a new history.
     *
     * @param guard receives the names of the peers, all of which are uninitialised
     */
    public void guardBootstrap(Predicate<Set<String>> guard) {
        exchange.guardBootstrap(guard);
    }

    /** Returns whether this replica started the history and is its only writer so far. */
    public boolean isSoleWriter() {
        return isBegun() && ledger.clock().actors().equals(List.of(self.actor()));
    }

    /** The node is gone for good: nothing waits for it any more, and it must not come back. */
    public void expel(String node) {
        write(members.expulsion(actor -> actor.node().equals(node)));
    }

    /** What must be known of the replica before other records take the place of all. */
    public record Memory(Clock clock, List<Change> members) {}

    public Memory memory() {
        return new Memory(ledger.clock(), members.copy());
    }

    /**
     * The records on the disk were replaced by others before this replica was made: what is other
     * than before is changed here and now, on all nodes.
     *
     * @param before the memory of the replica that this one follows
     * @param changes what is other on the disk
     */
    public void restored(Memory before, List<Change> changes) {
        ledger.learn(before.clock());
        var names = new LinkedHashSet<Name>();
        for (Change change : changes) {
            Name name = Records.shared(Name.of(change));
            if (Ledger.isShared(name.map()) && !name.map().equals(Members.MAP)) {
                names.add(name);
            }
        }
        ledger.renew(self.actor(), names, touched);
        write(before.members());
        write(members.joining(self.actor()));
    }

    /**
     * Who is there.
     *
     * @param others all that can be reached, whether there is a channel already or not
     * @param isSearching whether there may be others of which nothing is known yet
     */
    public void present(Set<String> others, boolean isSearching) {
        exchange.present(others, isSearching);
    }

    /**
     * There is a channel to that node.
     *
     * @param limit the largest message that goes through it, in bytes
     */
    public void opened(String node, int limit) {
        exchange.opened(node, limit);
    }

    public void closed(String node) {
        exchange.closed(node);
    }

    public void received(String node, Message message) {
        exchange.received(node, message);
    }

    /** Time has passed; to be told about every second. */
    public void tick() {
        exchange.tick();
    }

    /** The weights have changed. */
    public void reconsider() {
        ledger.reconsider();
    }

    /** What is to be done now. */
    public Step take() {
        if (!touched.isEmpty()) {
            exchange.tell(news());
            touched.clear();
        }
        holders.keep();
        List<Change> changes = ledger.take();
        members.kept(changes);
        return new Step(changes, exchange.take());
    }

    /** The records that were changed here; empty if there are so many that others better ask. */
    private Optional<List<Item>> news() {
        var items = new ArrayList<Item>();
        int bytes = 0;
        for (Name name : touched) {
            Item item = ledger.item(name);
            if (item != null) {
                items.add(item);
                bytes += Stream.size(item);
            }
            if (bytes > surroundings.pageBytes()) {
                return Optional.empty();
            }
        }
        return Optional.of(items);
    }

    /** How many records are shared. */
    public long size() {
        return ledger.size();
    }

    /** How many records were removed and are not forgotten yet. */
    public int traces() {
        return ledger.traces();
    }

    /** How many records have several versions that did not know of each other. */
    public int disputes() {
        return ledger.disputes();
    }

    /** The nodes that may have had changes, since they can be reached, which never came here. */
    public Set<String> unheard() {
        return exchange.unheard();
    }

    /** How many nodes are known to have changes that are missing here. */
    public int behind() {
        return exchange.behind();
    }
}
