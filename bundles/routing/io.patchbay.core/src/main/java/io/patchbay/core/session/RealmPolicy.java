package io.patchbay.core.session;

import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.runtime.RealmCounters;
import io.patchbay.spi.realm.Conventions;
import io.patchbay.spi.realm.DisclosurePolicy;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.realm.RetentionLimits;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** The current security policy, rules and features of a realm. Thread-safe. */
public final class RealmPolicy {
    private final RealmMemory memory;
    private final HandOffMemory handOffMemory;
    private final RealmCounters counters;
    private volatile RealmSecurity security;
    private volatile RealmRules rules;
    private volatile TrafficMonitor monitor = TrafficMonitor.NONE;
    private volatile Set<Feature> disabledFeatures;
    private volatile Map<String, Object> announcedRoles;

    public RealmPolicy(RealmSecurity security, RealmMemory memory) {
        this.memory = memory;
        this.handOffMemory =
                new HandOffMemory(memory.handOffs().openUnsheddable("realm " + security.uri()));
        this.counters = new RealmCounters(security.uri());
        update(security);
    }

    /** Returns the realm's memory budget. */
    public RealmMemory memory() {
        return memory;
    }

    public HandOffMemory handOffMemory() {
        return handOffMemory;
    }

    public RealmCounters counters() {
        return counters;
    }

    public TrafficMonitor monitor() {
        return monitor;
    }

    public void setMonitor(TrafficMonitor monitor) {
        this.monitor = monitor;
    }

    /** Applies a security policy and its current rules. Must not be called concurrently. */
    public void update(RealmSecurity newSecurity) {
        security = newSecurity;
        rules = newSecurity.rules();
        disabledFeatures = FeatureRequirement.withDependents(rules.disabledFeatures());
        announcedRoles = FeatureRequirement.announcedRoles(disabledFeatures);
    }

    public Uri uri() {
        return security.uri();
    }

    /** Returns the authentication and authorization policy. */
    public RealmSecurity security() {
        return security;
    }

    /** Returns the event history rules, or none if the feature is disabled. */
    public List<HistoryRule> historyRules() {
        return isEnabled(Feature.EVENT_HISTORY) ? rules.history() : List.of();
    }

    public UriRule uriRule() {
        return rules.uriRule();
    }

    /** Returns the value of {@code WELCOME.Details.roles}. */
    public Map<String, Object> announcedRoles() {
        return announcedRoles;
    }

    public boolean isEnabled(Feature feature) {
        return !disabledFeatures.contains(feature);
    }

    /** Returns a disabled feature that the message requires, or {@code null}. */
    public @Nullable Feature findDisabledFeature(int messageType, Dict options) {
        Set<Feature> disabled = disabledFeatures;
        return disabled.isEmpty()
                ? null
                : FeatureRequirement.findRequested(disabled, messageType, options);
    }

    public DisclosurePolicy callerDisclosure() {
        return effectiveDisclosure(rules.callerDisclosure(), Feature.CALLER_IDENTIFICATION);
    }

    public DisclosurePolicy publisherDisclosure() {
        return effectiveDisclosure(rules.publisherDisclosure(), Feature.PUBLISHER_IDENTIFICATION);
    }

    /**
     * Downgrades {@code ALWAYS} if the feature is disabled. Requests for disclosure are then
     * rejected too, so no client is disclosed.
     */
    private DisclosurePolicy effectiveDisclosure(DisclosurePolicy rule, Feature feature) {
        return rule == DisclosurePolicy.ALWAYS && !isEnabled(feature)
                ? DisclosurePolicy.ON_REQUEST
                : rule;
    }

    /** Returns whether the realm ever discloses callers. */
    public boolean mayDiscloseCallers() {
        return callerDisclosure() != DisclosurePolicy.NEVER
                && isEnabled(Feature.CALLER_IDENTIFICATION);
    }

    /** Returns whether the realm ever discloses publishers. */
    public boolean mayDisclosePublishers() {
        return publisherDisclosure() != DisclosurePolicy.NEVER
                && isEnabled(Feature.PUBLISHER_IDENTIFICATION);
    }

    public boolean followsCrossbar() {
        return rules.conventions() == Conventions.CROSSBAR;
    }

    public RetentionLimits retention() {
        return rules.retention();
    }
}
