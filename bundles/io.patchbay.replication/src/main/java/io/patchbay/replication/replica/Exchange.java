package io.patchbay.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What one replica says to the others, and what it makes of what they say. */
final class Exchange {
    private static final long INTERVAL_MS = 10_000;
    private static final long JITTER_MS = 4_000;
    private static final long PATIENCE_MS = 30_000;

    /** After so many exchanges each other node was asked, however many there are. */
    private static final int ROUND = 60;

    private final Replica replica;
    private final Replica.Surroundings surroundings;
    private final Ledger ledger;
    private final Members members;
    private final Holders holders;
    private final Figures figures;
    private final NavigableMap<String, Peer> peers = new TreeMap<>();
    private List<Step.Letter> letters = new ArrayList<>();
    private Set<String> others = Set.of();
    private boolean isSearching = true;
    private Predicate<Set<String>> bootstrapGuard = emptyNodes -> true;
    private boolean isExpelled;
    private long nextExchange;
    private String lastAsked;
    private @Nullable Pulling pulling;

    Exchange(
            Replica replica,
            Replica.Surroundings surroundings,
            Ledger ledger,
            Members members,
            Holders holders) {
        this.replica = replica;
        this.surroundings = surroundings;
        this.ledger = ledger;
        this.members = members;
        this.holders = holders;
        this.figures = surroundings.figures();
        this.lastAsked = surroundings.node();
    }

    /** A node to which there is a channel. */
    private static final class Peer {
        /** The largest message for it, in bytes. */
        private final int limit;

        private Message.@Nullable Status status;

        /** What of that was found to be known here. */
        private Clock shared = Clock.NONE;

        private @Nullable Stream stream;

        /** What was asked for last: the same twice would be two halves of different things. */
        private long asked;

        /** Whether all was known here once that it had, since there is the channel. */
        private boolean isHeard;

        Peer(int limit) {
            this.limit = limit;
        }

        /** The largest record for it: there is something around each, and something before. */
        int largest() {
            return limit / 2;
        }

        Clock clock() {
            Message.Status last = status;
            return last == null ? Clock.NONE : last.clock();
        }

        /** It cannot send these changes: until it says more it is not ahead by them. */
        void goWithout(Clock missing) {
            Message.Status last = status;
            if (last != null && !missing.isEmpty()) {
                status = last.without(missing);
            }
        }
    }

    boolean isExpelled() {
        return isExpelled;
    }

    int behind() {
        int behind = 0;
        for (Peer peer : peers.values()) {
            behind += isAhead(peer) ? 1 : 0;
        }
        return behind;
    }

    /** The nodes that may have had changes, since they are there, which never came here. */
    Set<String> unheard() {
        var unheard = new TreeSet<>(others);
        peers.forEach(
                (node, peer) -> {
                    peer.isHeard |= peer.status != null && !isAhead(peer);
                    if (peer.isHeard) {
                        unheard.remove(node);
                    }
                });
        return unheard;
    }

    private boolean isAhead(Peer peer) {
        Message.Status status = peer.status;
        return status != null && status.isBegun() && shared(peer, status) != status.clock();
    }

    /** What it knew of when this replica last knew all of that, too. */
    private Clock shared(Peer peer, Message.Status status) {
        if (peer.shared != status.clock() && ledger.clock().covers(status.clock())) {
            peer.shared = status.clock();
        }
        return peer.shared;
    }

    void present(Set<String> present, boolean searching) {
        others = present;
        isSearching = searching;
        seekRecords();
    }

    void guardBootstrap(Predicate<Set<String>> guard) {
        bootstrapGuard = guard;
    }

    void opened(String node, int limit) {
        peers.put(node, new Peer(limit));
        send(node, status(true));
    }

    void closed(String node) {
        peers.remove(node);
        if (pulling != null && pulling.node().equals(node)) {
            giveUp();
        }
        seekRecords();
    }

    private void send(String node, Message message) {
        letters.add(new Step.Letter(node, message));
    }

    private Message.Status status(boolean isQuestion) {
        return new Message.Status(
                replica.self().actor(),
                replica.isBegun(),
                ledger.size(),
                ledger.clock(),
                ledger.digest().total(),
                isQuestion);
    }

    void received(String node, Message message) {
        Peer peer = peers.get(node);
        if (peer == null || isExpelled || !mayTell(peer, message)) {
            return;
        }
        switch (message) {
            case Message.Status status -> status(node, peer, status);
            case Message.News news -> news(news);
            case Message.Pull pull -> serve(node, peer, pull);
            case Message.More more -> more(node, peer, more);
            case Message.Page page -> page(node, page);
            case Message.Sums sums -> sums(node, sums);
            case Message.Expelled expelled ->
                    isExpelled = expelled.actor().equals(replica.self().actor());
        }
    }

    /** Who has not said who he is, or is no member any more, has changes that nobody may have. */
    private boolean mayTell(Peer peer, Message message) {
        return switch (message) {
            case Message.Status status -> true;
            case Message.Expelled expelled -> true;
            default -> peer.status != null && !members.isExpelled(peer.status.actor());
        };
    }

    private void status(String node, Peer peer, Message.Status told) {
        Message.Status status = told.sharing(ledger.clock());
        if (members.isExpelled(status.actor())) {
            figures.refused.increment();
            send(node, new Message.Expelled(status.actor()));
            return;
        }
        peer.status = status;
        if (status.isQuestion()) {
            send(node, status(false));
        }
        if (!replica.isBegun()) {
            holders.note(node, status.isBegun());
            if (status.isBegun()) {
                pull(node, Pulling.everything());
            } else {
                beginIfFirst();
            }
        } else if (status.isBegun()) {
            compare(node, status);
        }
    }

    private void compare(String node, Message.Status status) {
        Actor self = replica.self().actor();
        Clock clock = ledger.clock();
        if (status.clock().of(self).last() > clock.of(self).last()) {
            replica.rename();
            pull(node, Pulling.everything());
        } else if (!clock.covers(status.clock())) {
            pull(node, null);
        } else if (status.clock().covers(clock) && status.digest() != ledger.digest().total()) {
            figures.mismatches.increment();
            send(node, new Message.Sums(clock, ledger.digest().sums()));
        }
    }

    private void sums(String node, Message.Sums sums) {
        if (sums.clock().equals(ledger.clock())) {
            BitSet differences = ledger.digest().differences(sums.sums());
            if (!differences.isEmpty()) {
                pull(node, differences);
            }
        }
    }

    /** A node without records copies those of one that has them, or is the first to have any. */
    private void seekRecords() {
        if (replica.isBegun()) {
            return;
        }
        for (var other : peers.entrySet()) {
            Message.Status status = other.getValue().status;
            if (status != null && status.isBegun()) {
                pull(other.getKey(), Pulling.everything());
                return;
            }
        }
        beginIfFirst();
    }

    private void beginIfFirst() {
        if (pulling == null
                && !isSearching
                && holders.isEmpty()
                && peers.values().stream().allMatch(this::isAfterThis)
                && peers.keySet().containsAll(others)
                && bootstrapGuard.test(peers.keySet())) {
            replica.begin();
            askAll();
        }
    }

    private boolean isAfterThis(Peer peer) {
        return peer.status != null && isBefore(peer.status);
    }

    /** Whoever has records left of which he is not sure comes before those that have none. */
    private boolean isBefore(Message.Status other) {
        boolean hasRecords = ledger.size() > 0;
        boolean otherHas = other.records() > 0;
        return hasRecords == otherHas
                ? replica.self().actor().compareTo(other.actor()) < 0
                : hasRecords;
    }

    private void askAll() {
        Message question = status(true);
        peers.keySet().forEach(node -> send(node, question));
    }

    /** Tells all that have the shared records what was changed here. */
    void tell(Optional<List<Item>> items) {
        List<Item> changed = items.orElse(List.of());
        int bytes = changed.stream().mapToInt(Stream::size).sum();
        Message news = new Message.News(ledger.clock(), changed);
        Message hint = status(false);
        peers.forEach(
                (node, peer) -> {
                    Message.Status status = peer.status;
                    if (status == null || !status.isBegun()) {
                        return;
                    }
                    if (items.isPresent() && bytes <= peer.largest()) {
                        send(node, news);
                        figures.pushed.add(changed.size());
                    } else {
                        send(node, hint);
                    }
                });
    }

    private void news(Message.News news) {
        if (replica.isBegun()) {
            news.items().forEach(item -> ledger.merge(item, news.clock()));
        }
    }

    private void serve(String node, Peer peer, Message.Pull pull) {
        Message.Status status = peer.status;
        if (!replica.isBegun() || status == null || pull.id() == peer.asked) {
            return;
        }
        peer.asked = pull.id();
        if (!status.isBegun()) {
            replica.write(members.registration(status.actor()));
        }
        BitSet buckets = pull.buckets();
        Set<Name> names =
                buckets == null
                        ? ledger.missing(pull.clock())
                        : ledger.names(name -> buckets.get(Digest.bucket(name)));
        peer.stream = new Stream(pull.id(), names, ledger.clock());
        more(node, peer, new Message.More(pull.id(), 0));
    }

    private void more(String node, Peer peer, Message.More more) {
        Stream stream = peer.stream;
        if (stream != null && stream.isNext(more)) {
            int most = Math.min(surroundings.pageBytes(), peer.largest() / 2);
            Message.Page page = stream.page(ledger, most, peer.largest());
            figures.served.add(page.items().size());
            send(node, page);
            peer.stream = page.isLast() ? null : stream;
        }
    }

    /**
     * Asks for what is missing, unless something is asked for already.
     *
     * @param buckets of which all is asked for; null for what the clock does not cover
     */
    private void pull(String node, @Nullable BitSet buckets) {
        if (pulling == null) {
            figures.pulls.increment();
            Set<Name> doubtful =
                    buckets == null
                            ? Set.of()
                            : ledger.names(name -> buckets.get(Digest.bucket(name)));
            long id = surroundings.random().nextLong();
            long now = surroundings.millis().getAsLong();
            Peer peer = peers.get(node);
            Clock wanted = peer == null ? Clock.NONE : peer.clock();
            pulling = new Pulling(node, id, wanted, doubtful, now);
            send(node, new Message.Pull(id, ledger.clock(), buckets));
        }
    }

    private void page(String node, Message.Page page) {
        Pulling current = pulling;
        if (current == null || !current.isNext(node, page)) {
            return;
        }
        if (ledger.isEmpty()) {
            ledger.assume(page.told());
        }
        for (Item item : page.items()) {
            boolean isOther = ledger.merge(item, page.clock());
            if (current.confirm(item.name()) && isOther) {
                figures.repaired.increment();
            }
        }
        if (page.isLast()) {
            finish(current, page.told());
        } else {
            pulling = current.next(surroundings.millis().getAsLong());
            send(node, new Message.More(page.id(), page.number() + 1));
        }
    }

    /** What the other does not have any more although it knows of it is obsolete. */
    private void finish(Pulling current, Clock told) {
        for (Name name : current.doubtful()) {
            if (ledger.merge(new Item(name, Entry.NONE), told)) {
                figures.repaired.increment();
            }
        }
        ledger.learn(told);
        ledger.assume(Clock.NONE);
        pulling = null;
        if (!replica.isBegun()) {
            replica.copied();
            askAll();
        }
        Peer peer = peers.get(current.node());
        if (peer != null) {
            peer.goWithout(current.wanted().without(told));
        }
        pullNext();
    }

    private void pullNext() {
        for (var peer : peers.entrySet()) {
            if (replica.isBegun() && isAhead(peer.getValue())) {
                pull(peer.getKey(), null);
                return;
            }
        }
    }

    private void giveUp() {
        figures.pullsGivenUp.increment();
        ledger.stopAssuming();
        pulling = null;
        pullNext();
    }

    void tick() {
        long now = surroundings.millis().getAsLong();
        if (pulling != null && Math.abs(now - pulling.since()) > PATIENCE_MS) {
            giveUp();
        }
        seekRecords();
        if (Math.abs(nextExchange - now) > INTERVAL_MS + JITTER_MS || now >= nextExchange) {
            nextExchange = now + INTERVAL_MS - surroundings.random().nextLong(JITTER_MS);
            exchange();
        }
    }

    private void exchange() {
        ask();
        if (!replica.isBegun()) {
            return; // it does not know all members, so nothing may be forgotten
        }
        replica.write(members.joining(replica.self().actor()));
        if (ledger.traces() > 0) {
            collect();
        }
    }

    /** Asks all that have not said anything yet, and some of the others in turn. */
    private void ask() {
        Message question = status(true);
        peers.forEach(
                (node, peer) -> {
                    if (peer.status == null) {
                        send(node, question);
                    }
                });
        for (int left = peers.isEmpty() ? 0 : 1 + peers.size() / ROUND; left > 0; left--) {
            String next = peers.higherKey(lastAsked);
            lastAsked = next == null ? peers.firstKey() : next;
            send(lastAsked, question);
        }
    }

    /** Forgets traces of removed records, once all members know. */
    private void collect() {
        for (Peer peer : peers.values()) {
            if (peer.status != null && peer.status.isBegun() && !members.has(peer.status.actor())) {
                return; // that it is one is among what it has not told yet
            }
        }
        for (Name expulsion : members.expulsions()) {
            if (!allKnow(ledger.dots(expulsion))) {
                return; // who has not heard of it may still learn from one that is no member
            }
        }
        ledger.collect(this::allKnow, members.present()::contains);
    }

    private boolean allKnow(Clock dots) {
        Actor self = replica.self().actor();
        return members.present().stream()
                .allMatch(member -> member.equals(self) || shared(member).covers(dots));
    }

    private Clock shared(Actor member) {
        Peer peer = peers.get(member.node());
        return peer != null && peer.status != null && peer.status.actor().equals(member)
                ? shared(peer, peer.status)
                : Clock.NONE;
    }

    List<Step.Letter> take() {
        List<Step.Letter> taken = letters;
        letters = new ArrayList<>();
        return taken;
    }
}
