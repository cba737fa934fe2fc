package io.patchbay.replication.replica;

import io.patchbay.api.store.Change;
import io.patchbay.api.store.WriteOrigin;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * All shared records and how they came about. What holds for each record: of the changes that the
 * clock covers, or that its entry has beyond that, all are in its versions or were replaced by one
 * that is. So whoever covers a change and does not have it knows that it is obsolete.
 */
final class Ledger {
    /** Maps that begin so are this node's alone. */
    static final String LOCAL = "local.";

    private static final String CLOCK = LOCAL + "replication.clock";
    private static final Name ASSUMED = new Name(LOCAL + "replication.node", "assumed");

    private final Records records;
    private final Stamps stamps;
    private final Weights weights;
    private final Figures figures;
    private final DotIndex index = new DotIndex();
    private final Digest digest = new Digest();
    private final Set<Name> gone = new LinkedHashSet<>();
    private final Set<Name> disputed = new LinkedHashSet<>();
    private long size;
    private Clock clock = Clock.NONE;
    private Clock keptClock = Clock.NONE;
    private Clock assumed = Clock.NONE;
    private boolean hasForgotten;

    Ledger(Records records, Stamps stamps, Weights weights, Figures figures) {
        this.records = records;
        this.stamps = stamps;
        this.weights = weights;
        this.figures = figures;
    }

    static boolean isShared(String map) {
        return !map.startsWith(LOCAL) && !map.startsWith(Records.VERSIONS);
    }

    /**
     * Reads what there is. Values that were lost are as if they had not come yet.
     *
     * @return whether it is known how all records came about
     */
    boolean load(Disk disk) {
        disk.forEach(CLOCK, (actor, ranges) -> clock = clock.with(actor(actor), ranges(ranges)));
        keptClock = clock;
        boolean isWhole = disk.damaged(CLOCK).isEmpty();
        for (String map : disk.maps()) {
            if (map.startsWith(Records.VERSIONS)) {
                String shared = map.substring(Records.VERSIONS.length());
                isWhole &= disk.damaged(map).isEmpty();
                disk.forEach(map, (key, packed) -> load(new Name(shared, key), packed));
                disk.damaged(shared).forEach(key -> forget(new Name(shared, key)));
            }
        }
        if (!isWhole) {
            clock = Clock.NONE;
        }
        byte[] told = records.value(ASSUMED);
        if (told != null) {
            assumed = new Unpacker(told, 0, told.length).clock();
            stopAssuming();
        }
        return isWhole;
    }

    private void load(Name name, byte[] packed) {
        Entry entry = Records.unpack(packed);
        entry.versions().forEach(version -> stamps.see(version.stamp()));
        replace(name, Entry.NONE, entry);
    }

    static Actor actor(String key) {
        int end = key.lastIndexOf('#');
        return new Actor(key.substring(0, end), Long.parseLong(key.substring(end + 1), 16));
    }

    private static Ranges ranges(byte[] packed) {
        return new Unpacker(packed, 0, packed.length).ranges();
    }

    /** The value was lost: it is as if it had not come yet, so that others send it again. */
    private void forget(Name name) {
        clock = clock.without(dots(name));
        hasForgotten = true;
    }

    /** Whether it must not be counted on from what the clock says. */
    boolean hasForgotten() {
        return hasForgotten;
    }

    Clock clock() {
        return clock;
    }

    long size() {
        return size;
    }

    int traces() {
        return gone.size();
    }

    Digest digest() {
        return digest;
    }

    /** Makes changes of this node's own. */
    void write(Actor self, List<Change> changes, Set<Name> touched) {
        write(self, changes, WriteOrigin.USER, touched);
    }

    void write(Actor self, List<Change> changes, WriteOrigin origin, Set<Name> touched) {
        for (Change change : changes) {
            Name name = Name.of(change);
            records.put(name, change.value());
            if (isShared(name.map())) {
                Entry before = records.entry(name);
                if (change.value() != null || !before.isGone()) {
                    number(self, name, before, stamp(origin, before), change.value() == null);
                    touched.add(name);
                }
            }
        }
    }

    /** A generated value is no newer than the value it replaces, so concurrent edits win. */
    private long stamp(WriteOrigin origin, Entry replaced) {
        return origin == WriteOrigin.GENERATED
                ? replaced.versions().stream()
                        .mapToLong(Version::stamp)
                        .max()
                        .orElseGet(stamps::adoption)
                : stamps.next();
    }

    private void number(Actor self, Name name, Entry before, long stamp, boolean isRemoval) {
        var dot = new Dot(self, clock.of(self).last() + 1);
        clock = clock.with(dot);
        var version = new Version(dot, stamp, isRemoval, null);
        put(name, before, new Entry(List.of(version), before.beyond()));
        figures.written.increment();
    }

    /** Says anew what the records are, after all that was known of them. */
    void renew(Actor self, Set<Name> names, Set<Name> touched) {
        for (Name name : names) {
            boolean isRemoval = records.value(name) == null;
            number(self, name, records.entry(name), stamps.next(), isRemoval);
            touched.add(name);
        }
    }

    /** The records of which is not known how they came about. */
    List<Name> unknown(Disk disk) {
        var unknown = new ArrayList<Name>();
        for (String map : disk.maps()) {
            if (isShared(map)) {
                disk.forEach(
                        map,
                        (key, value) -> {
                            var name = new Name(map, key);
                            if (records.entry(name).versions().isEmpty()) {
                                unknown.add(name);
                            }
                        });
            }
        }
        return unknown;
    }

    /** Takes over records that were there before this node shared any, as the oldest of all. */
    void adopt(Actor self, List<Name> names) {
        long stamp = stamps.adoption();
        for (Name name : names) {
            Entry before = records.entry(name);
            if (before.versions().isEmpty() && records.value(name) != null) {
                number(self, name, before, stamp, false);
            }
        }
    }

    /** Whether nothing is known here at all. */
    boolean isEmpty() {
        return clock.isEmpty() && size == 0 && gone.isEmpty();
    }

    /**
     * All records come from a node that has told so much. What each of them owes to that is not
     * kept with it, as this node will have been told the same when it has them all.
     */
    void assume(Clock told) {
        if (!told.equals(assumed)) {
            assumed = told;
            records.put(ASSUMED, told.isEmpty() ? null : new Packer().clock(told).done());
        }
    }

    /** This node will not be told the rest: what was assumed is kept with each record. */
    void stopAssuming() {
        if (!assumed.isEmpty()) {
            Set<Name> names = names(name -> true);
            names.addAll(gone);
            for (Name name : names) {
                Entry entry = records.entry(name);
                Clock beyond = entry.beyond().with(assumed).without(clock);
                put(name, entry, new Entry(entry.versions(), beyond));
            }
            assume(Clock.NONE);
        }
    }

    /** Takes into account what a node knows of a record that has that clock. */
    boolean merge(Item item, Clock sender) {
        Name name = item.name();
        Entry mine = records.entry(name);
        Entry theirs = item.entry();
        var merged = new ArrayList<Version>();
        for (Version version : mine.versions()) {
            Dot dot = version.dot();
            Version same = theirs.find(dot);
            if (same != null) {
                merged.add(clock.covers(dot) ? version : same);
            } else if (!sender.covers(dot) && !theirs.beyond().covers(dot)) {
                merged.add(version);
            }
        }
        boolean isOther = !merged.equals(mine.versions());
        for (Version version : theirs.versions()) {
            Dot dot = version.dot();
            if (mine.find(dot) == null && !clock.covers(dot) && !mine.beyond().covers(dot)) {
                merged.add(version);
                isOther = true;
                see(version);
            }
        }
        for (Version version : theirs.versions()) {
            clock = clock.with(version.dot());
        }
        if (isOther) {
            Clock beyond =
                    mine.beyond()
                            .with(theirs.beyond())
                            .with(sender)
                            .without(assumed)
                            .without(clock);
            settle(name, mine, merged, beyond);
        }
        return isOther;
    }

    private void see(Version version) {
        figures.merged.increment();
        if (!stamps.see(version.stamp())) {
            figures.skewed.increment();
        }
    }

    /** Shows readers the version that counts, and keeps the values of the others aside. */
    private void settle(Name name, Entry before, List<Version> versions, Clock beyond) {
        byte[] shown = records.value(name);
        List<Version> whole =
                versions.stream().map(version -> whole(version, shown)).filter(this::read).toList();
        Version winner = winner(name, whole);
        byte[] value = winner == null ? null : winner.value();
        if (!Arrays.equals(shown, value)) {
            records.put(name, value);
        }
        List<Version> kept = whole.stream().map(v -> v == winner ? v.withValue(null) : v).toList();
        put(name, before, new Entry(kept, beyond));
    }

    private static Version whole(Version version, byte @Nullable [] shown) {
        return version.isRemoval() || version.value() != null ? version : version.withValue(shown);
    }

    /** What cannot be read is as if it had not come yet. */
    private boolean read(Version version) {
        boolean isRead = version.isRemoval() || version.value() != null;
        if (!isRead) {
            figures.unreadable.increment();
            clock = clock.without(Clock.NONE.with(version.dot()));
        }
        return isRead;
    }

    /** Decides again which versions count: the weights have changed. */
    void reconsider() {
        for (Name name : List.copyOf(disputed)) {
            Entry entry = records.entry(name);
            settle(name, entry, entry.versions(), entry.beyond());
        }
    }

    int disputes() {
        return disputed.size();
    }

    private @Nullable Version winner(Name name, List<Version> versions) {
        if (versions.size() < 2) {
            return versions.isEmpty() ? null : versions.get(0);
        }
        figures.conflicts.increment();
        return versions.stream()
                .max(
                        Comparator.<Version>comparingInt(version -> weight(name, version))
                                .thenComparing(Version.LATEST))
                .get();
    }

    private int weight(Name name, Version version) {
        return weights.of(name.map(), name.key(), version.value());
    }

    private void put(Name name, Entry before, Entry after) {
        replace(name, before, after);
        records.put(name, after);
    }

    private void replace(Name name, Entry before, Entry after) {
        digest.toggle(name, before);
        digest.toggle(name, after);
        before.versions().forEach(version -> index.remove(version.dot()));
        after.versions().forEach(version -> index.put(version.dot(), name));
        size += (after.isGone() ? 0 : 1) - (before.isGone() ? 0 : 1);
        if (after.isGone()) {
            gone.add(name);
        } else {
            gone.remove(name);
        }
        if (after.versions().size() > 1) {
            disputed.add(name);
        } else {
            disputed.remove(name);
        }
    }

    /** All that a node has told that has that clock was taken into account. */
    void learn(Clock told) {
        clock = clock.with(told);
    }

    /** The record with all its values; null if one of them cannot be read. */
    @Nullable Item item(Name name) {
        Entry entry = records.entry(name);
        byte[] shown = records.value(name);
        List<Version> whole =
                entry.versions().stream().map(version -> whole(version, shown)).toList();
        for (Version version : whole) {
            if (!version.isRemoval() && version.value() == null) {
                figures.unreadable.increment();
                return null;
            }
        }
        return new Item(name, new Entry(whole, entry.beyond().without(clock)));
    }

    /** As above, and null if it takes more bytes than that, too. */
    @Nullable Item item(Name name, int largest) {
        Item item = item(name);
        if (item != null && Stream.size(item) > largest) {
            figures.oversized.increment();
            return null;
        }
        return item;
    }

    /** The changes that made the record what it is. */
    Clock dots(Name name) {
        Clock dots = Clock.NONE;
        for (Version version : records.entry(name).versions()) {
            dots = dots.with(version.dot());
        }
        return dots;
    }

    /** The records of which a node does not know everything that has that clock. */
    Set<Name> missing(Clock theirs) {
        var names = new LinkedHashSet<Name>();
        index.forEach(clock.without(theirs), names::add);
        return names;
    }

    Set<Name> names(Predicate<Name> condition) {
        var names = new HashSet<Name>();
        index.forEach(
                name -> {
                    if (condition.test(name)) {
                        names.add(name);
                    }
                });
        return names;
    }

    /**
     * Forgets removed records of which everybody knows that they are.
     *
     * @param isMember whether an actor can still tell of changes that nobody has heard of
     */
    void collect(Predicate<Clock> everybodyKnows, Predicate<Actor> isMember) {
        var obsolete = new ArrayList<Name>();
        for (Name name : gone) {
            Entry entry = records.entry(name);
            if (entry.beyond().without(clock).actors().stream().noneMatch(isMember)
                    && everybodyKnows.test(dots(name))) {
                obsolete.add(name);
            }
        }
        for (Name name : obsolete) {
            put(name, records.entry(name), Entry.NONE);
            gone.remove(name);
            figures.collected.increment();
        }
    }

    /** What must be on the disk before anybody is told of it. */
    List<Change> take() {
        clock.changedSince(keptClock)
                .forEach(
                        (actor, ranges) ->
                                records.put(
                                        new Name(CLOCK, actor.toString()),
                                        new Packer().ranges(ranges).done()));
        keptClock = clock;
        return records.take();
    }
}
