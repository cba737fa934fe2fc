package io.patchbay.core.broker;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.core.session.AuthNameList;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The eligible and exclude lists of a publication. Immutable.
 *
 * <p>Specification: Advanced Profile, "Subscriber Black- and Whitelisting".
 *
 * @param lists one list per option; a subscriber must pass all of them
 * @param excludedSession the ID of a session that is excluded regardless of the lists, or 0
 */
public record SubscriberFilter(List<FilterList> lists, long excludedSession) implements HeapSized {
    static final SubscriberFilter ALL = new SubscriberFilter(List.of(), 0);

    /** The size of an entry in a hash set, without its value. */
    private static final int SET_ENTRY_BYTES = 40;

    /**
     * One eligible or exclude list.
     *
     * @param isEligibleList whether listed subscribers are eligible rather than excluded
     * @param sessions the listed IDs, when filtering by session
     * @param names the listed names, when filtering by authid or authrole
     */
    record FilterList(
            Attribute attribute, boolean isEligibleList, Set<Long> sessions, AuthNameList names) {
        boolean passes(long session, Identity identity) {
            boolean isListed =
                    switch (attribute) {
                        case SESSION -> sessions.contains(session);
                        case AUTHID -> names.hasPrincipal(identity);
                        case AUTHROLE -> names.hasRole(identity);
                    };
            return isListed == isEligibleList;
        }

        /** Describes why a subscriber does not pass. The values would identify other clients. */
        String explainExclusion() {
            String verb = isEligibleList ? " does not list" : " lists";
            return "the option " + attribute.option(isEligibleList) + verb + " the receiver";
        }

        /** Returns the values as specified by the publisher. */
        List<?> members() {
            return List.copyOf(attribute == Attribute.SESSION ? sessions : names.names());
        }
    }

    /** The subscriber attribute that a list is matched against. */
    enum Attribute {
        SESSION("exclude", "eligible"),
        AUTHID("exclude_authid", "eligible_authid"),
        AUTHROLE("exclude_authrole", "eligible_authrole");

        private final String excludeOption;
        private final String eligibleOption;

        Attribute(String excludeOption, String eligibleOption) {
            this.excludeOption = excludeOption;
            this.eligibleOption = eligibleOption;
        }

        String option(boolean isEligibleList) {
            return isEligibleList ? eligibleOption : excludeOption;
        }
    }

    /**
     * Parses the filter from {@code PUBLISH.Options}.
     *
     * @throws InvalidOptionException if a list has the wrong type
     */
    static SubscriberFilter of(Dict options) {
        var lists = new ArrayList<FilterList>();
        Map<String, Object> given = options.asMap();
        for (Attribute attribute : Attribute.values()) {
            if (given.containsKey(attribute.excludeOption)) {
                lists.add(readList(options, attribute, false));
            }
            if (given.containsKey(attribute.eligibleOption)) {
                lists.add(readList(options, attribute, true));
            }
        }
        return lists.isEmpty() ? ALL : new SubscriberFilter(List.copyOf(lists), 0);
    }

    private static FilterList readList(Dict options, Attribute attribute, boolean isEligibleList) {
        String option = attribute.option(isEligibleList);
        if (!options.has(option)) { // null must not disable the filter
            throw InvalidOptionException.forNullValue(option, "a list");
        }
        boolean isById = attribute == Attribute.SESSION;
        Set<Long> sessions = isById ? new HashSet<>(options.ids(option)) : Set.of();
        var names = isById ? AuthNameList.NONE : AuthNameList.of(options.strings(option));
        return new FilterList(attribute, isEligibleList, sessions, names);
    }

    /** Returns whether the PUBLISH option is an eligible or exclude list. */
    static boolean isFilterOption(String option) {
        return Arrays.stream(Attribute.values())
                .anyMatch(
                        by -> option.equals(by.excludeOption) || option.equals(by.eligibleOption));
    }

    @Override
    public long heapSize() {
        long bytes = 0;
        for (FilterList list : lists) {
            bytes +=
                    sizeOf(list.sessions)
                            + sizeOf(list.names.names())
                            + sizeOf(list.names.lowerCaseNames());
        }
        return bytes;
    }

    private static long sizeOf(Set<?> set) {
        return DecodeBudget.sizeOf(set) + (long) SET_ENTRY_BYTES * set.size();
    }

    /** Returns the lists as PUBLISH options. */
    Map<String, Object> options() {
        var options = new LinkedHashMap<String, Object>();
        lists.forEach(
                list -> options.put(list.attribute.option(list.isEligibleList), list.members()));
        return options;
    }

    /** Returns a copy that also excludes the publisher's session. */
    SubscriberFilter excluding(long session) {
        return new SubscriberFilter(lists, session);
    }

    /** Returns a copy that has only the exclusions. */
    SubscriberFilter withoutEligibleLists() {
        return lists.isEmpty()
                ? this
                : new SubscriberFilter(
                        lists.stream().filter(list -> !list.isEligibleList).toList(),
                        excludedSession);
    }

    /** Returns whether the session passes the filter. Thread-safe. */
    boolean includes(RouterSession session) {
        if (session.id() == excludedSession || lists.isEmpty()) {
            return session.id() != excludedSession;
        }
        session.permissions(); // updates the roles if the user's groups have just changed
        return includes(session.id(), session.identity());
    }

    private boolean includes(long session, Identity identity) {
        for (FilterList list : lists) {
            if (!list.passes(session, identity)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Names the option that withholds the event from a receiver that the filter does not include.
     *
     * @param session the session ID, or 0 for a receiver without a session
     */
    String explainExclusion(long session, Identity identity) {
        return lists.stream()
                .filter(list -> !list.passes(session, identity))
                .findFirst()
                .map(FilterList::explainExclusion)
                .orElse("the receiver is the publisher, and the option exclude_me is not false");
    }

    /**
     * Returns whether a stored event with this filter would reach a subscriber only because of its
     * name, and is older than its account. Thread-safe.
     *
     * @param timeMillis the publication time in epoch milliseconds
     */
    boolean isForPredecessorOf(AccountPermissions subscriber, Uri topic, long timeMillis) {
        return timeMillis < subscriber.nameOwnedSince()
                && (hasEligibleAuthids()
                        || subscriber.requiresPerUserGrant(Action.SUBSCRIBE, topic));
    }

    private boolean hasEligibleAuthids() {
        return lists.stream()
                .anyMatch(list -> list.isEligibleList && list.attribute == Attribute.AUTHID);
    }

    /** Returns whether no list refers to session IDs, which are ephemeral. */
    boolean isSessionIndependent() {
        return lists.stream().noneMatch(list -> list.attribute == Attribute.SESSION);
    }

    /**
     * Returns whether the identity passes this {@link #isSessionIndependent session-independent}
     * filter. Thread-safe.
     */
    boolean includes(Identity identity) {
        return includes(0, identity);
    }
}
