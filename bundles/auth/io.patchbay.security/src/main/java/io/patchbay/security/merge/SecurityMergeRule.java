package io.patchbay.security.merge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.security.merge.RecordEnvelope.Lineage;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRevision;
import io.patchbay.spi.store.MergeRule;
import io.patchbay.spi.token.GrantRotation;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Resolves concurrent changes to a security record in favor of revocation. Only the newest
 * incarnation of a record takes part. See {@code docs/concepts/replication.md} for the rules.
 */
@Component(name = SecurityMergeRule.NAME, immediate = true)
public final class SecurityMergeRule implements MergeRule {

    /** The component name. */
    public static final String NAME = "io.patchbay.security.merge.SecurityMergeRule";

    private static final Logger LOG = LoggerFactory.getLogger(SecurityMergeRule.class);

    @Override
    public Set<String> maps() {
        var maps = new HashSet<>(RecordId.REALM_CONTENT_MAPS);
        maps.add(RecordId.REALMS);
        return maps;
    }

    @Override
    public byte @Nullable [] merge(String map, String key, List<byte @Nullable []> values) {
        var id = new RecordId(map, key);
        var versions = new ArrayList<RecordEnvelope>();
        for (byte[] value : values) {
            if (value != null) {
                versions.add(RecordEnvelope.decode(value));
            }
        }
        boolean isRemoved = versions.size() < values.size() && !id.isDenyGrant();
        if (isRemoved || versions.isEmpty()) {
            return null;
        }
        Lineage newest =
                versions.stream().map(RecordEnvelope::lineage).max(Lineage.ORDER).orElseThrow();
        versions.removeIf(version -> version.lineage().realm() < newest.realm());
        if (map.equals(RecordId.REVOCATIONS)) {
            return mergeRevocations(versions).encode();
        }
        List<RecordEnvelope> namesakes =
                versions.stream().filter(version -> isUnseenUser(id, version, newest)).toList();
        versions.removeIf(version -> Lineage.ORDER.compare(version.lineage(), newest) < 0);
        try {
            return merge(id, versions)
                    .map(
                            merged ->
                                    namesakes.stream()
                                            .reduce(
                                                    merged,
                                                    (user, other) -> restrict(id, user, other)))
                    .map(RecordEnvelope::encode)
                    .orElse(null);
        } catch (ConfigException e) {
            LOG.error("Failed to merge concurrent changes: {}; using the latest", e.getMessage());
            return versions.getLast().encode();
        }
    }

    /**
     * Yields an epoch that none of the writers knew, so that each revocation takes effect, and a
     * time after each of theirs.
     */
    private static RecordEnvelope mergeRevocations(List<RecordEnvelope> markers) {
        LongSummaryStatistics epochs =
                markers.stream()
                        .mapToLong(marker -> marker.lineage().generation())
                        .distinct()
                        .summaryStatistics();
        long latest = markers.stream().mapToLong(RecordEnvelope::deletedAt).max().orElseThrow();
        long realm = markers.getFirst().lineage().realm();
        return RecordEnvelope.deletionMarker(
                new Lineage(realm, Lineage.NO_OWNER, epochs.getSum()),
                latest + epochs.getCount() - 1);
    }

    /** Returns whether a version belongs to an account that the newest one did not succeed. */
    private static boolean isUnseenUser(RecordId id, RecordEnvelope version, Lineage newest) {
        long generation = version.lineage().generation();
        return id.map().equals(RecordId.USERS)
                && generation >= newest.predecessors()
                && generation < newest.generation();
    }

    /** Deleting or disabling a user also applies to an account that was created concurrently. */
    private static RecordEnvelope restrict(
            RecordId id, RecordEnvelope user, RecordEnvelope namesake) {
        if (user.isDeleted()) {
            return user;
        }
        if (namesake.isDeleted()) {
            return RecordEnvelope.deletionMarker(user.lineage(), namesake.deletedAt());
        }
        boolean isDisabled =
                RecordFacts.of(id, namesake)
                        .filter(facts -> Boolean.FALSE.equals(facts.value(Fact.ENABLED)))
                        .isPresent();
        RecordFacts facts = isDisabled ? RecordFacts.of(id, user).orElse(null) : null;
        if (facts == null) {
            return user;
        }
        facts.set(Fact.ENABLED, false);
        return facts.toEnvelope(user.lineage(), user.history());
    }

    private static Optional<RecordEnvelope> merge(RecordId id, List<RecordEnvelope> versions) {
        Optional<RecordEnvelope> deleted =
                versions.stream().filter(RecordEnvelope::isDeleted).findFirst();
        if (deleted.isPresent() || versions.size() == 1) {
            return deleted.or(() -> Optional.of(versions.getFirst()));
        }
        return switch (id.map()) {
            case RecordId.REALMS, RecordId.USERS, RecordId.GROUPS ->
                    Optional.of(mergeFacts(id, versions));
            case RecordId.TOKENS -> mergeTokens(id, versions);
            default -> Optional.of(versions.getLast());
        };
    }

    private static RecordEnvelope mergeFacts(RecordId id, List<RecordEnvelope> versions) {
        var parsed = new ArrayList<FactMerger.Version>();
        for (RecordEnvelope version : versions) {
            Optional<RecordFacts> facts = RecordFacts.of(id, version);
            if (facts.isEmpty()) {
                return version; // it may hold a revocation, and an invalid record grants nothing
            }
            parsed.add(new FactMerger.Version(facts.get(), version.history()));
        }
        // Two accounts whose random generations collide must not share their facts.
        Object account = parsed.getLast().facts().value(UserRevision.ID);
        parsed.removeIf(
                version -> !Objects.equals(version.facts().value(UserRevision.ID), account));
        return FactMerger.merge(id, versions.getLast().lineage(), parsed);
    }

    /**
     * Keeps the latest new OAuth 2 grant, or else the furthest refresh. Concurrent refreshes are
     * revoked if a token was reused, or if one's grant was replaced and possibly revoked.
     */
    private static Optional<RecordEnvelope> mergeTokens(
            RecordId id, List<RecordEnvelope> versions) {
        List<GrantVersion> grants =
                versions.reversed().stream()
                        .map(version -> GrantVersion.read(id, version))
                        .toList();
        Optional<GrantVersion> created =
                grants.stream().filter(grant -> grant.generation() == 0).findFirst();
        if (created.isPresent()
                || grants.stream()
                        .anyMatch(grant -> grants.stream().anyMatch(grant::conflictsWith))) {
            return created.map(GrantVersion::envelope);
        }
        return grants.stream()
                .max(Comparator.comparingLong(GrantVersion::generation))
                .map(GrantVersion::envelope);
    }

    private record GrantVersion(RecordEnvelope envelope, String id, GrantRotation rotation) {
        static GrantVersion read(RecordId id, RecordEnvelope envelope) {
            return RecordView.parse(
                    id,
                    envelope.payload(),
                    json ->
                            new GrantVersion(
                                    envelope, json.get("id").asString(), GrantRotation.read(json)));
        }

        long generation() {
            return rotation.generation();
        }

        boolean conflictsWith(GrantVersion other) {
            return !id.equals(other.id) || rotation.conflictsWith(other.rotation);
        }
    }
}
