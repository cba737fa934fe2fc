package io.patchbay.spi.realm;

import io.patchbay.wamp.UriRule;

import java.util.List;
import java.util.Set;

/**
 * The routing rules of a realm.
 *
 * @param uriRule the URI validation rule
 * @param disabledFeatures the features that the realm does not offer
 * @param callerDisclosure the policy for disclosing callers to callees
 * @param publisherDisclosure the policy for disclosing publishers to subscribers
 * @param retention the limits on retained events
 * @param history the event history rules; every rule that matches a topic records its events
 * @param quotas the quotas
 * @param conventions the behavior where Crossbar contradicts the specification
 */
public record RealmRules(
        UriRule uriRule,
        Set<Feature> disabledFeatures,
        DisclosurePolicy callerDisclosure,
        DisclosurePolicy publisherDisclosure,
        RetentionLimits retention,
        List<HistoryRule> history,
        RealmQuotas quotas,
        Conventions conventions) {

    public RealmRules {
        disabledFeatures = Set.copyOf(disabledFeatures);
        history = List.copyOf(history);
    }

    /** Returns a copy with the given history rules. */
    public RealmRules withHistory(List<HistoryRule> newHistory) {
        return new RealmRules(
                uriRule,
                disabledFeatures,
                callerDisclosure,
                publisherDisclosure,
                retention,
                newHistory,
                quotas,
                conventions);
    }

    /** Returns a copy with the given quotas. */
    public RealmRules withQuotas(RealmQuotas newQuotas) {
        return new RealmRules(
                uriRule,
                disabledFeatures,
                callerDisclosure,
                publisherDisclosure,
                retention,
                history,
                newQuotas,
                conventions);
    }
}
