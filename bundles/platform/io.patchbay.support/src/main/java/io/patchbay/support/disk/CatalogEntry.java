package io.patchbay.support.disk;

import java.util.EnumSet;
import java.util.Set;

/** What a {@link DataCatalog} knows of the data of one ID. Guarded by the lock of the catalog. */
final class CatalogEntry {
    final String id;

    /** The directories that are known to exist. */
    final Set<DataOwner.Kind> kinds = EnumSet.noneOf(DataOwner.Kind.class);

    /** Empty if it is unknown. */
    String realm = "";

    /** The generation of the realm, or -1 if it is unknown. */
    long generation = -1;

    /** Whether this node has seen the deletion marker of that generation. */
    boolean isRealmDeleted;

    /** The history rule or mapping, or the ID if it is unknown. */
    String owner;

    /** See {@link DataCatalog#note}. */
    String note = "";

    /** How much of the grace period has passed. */
    long detachedMillis;

    /** The latest purge of detached data that this node has learned of while using the data. */
    long ignoredPurgeMillis;

    /** The size while detached, or -1 until it is measured. */
    long bytes = -1;

    /** The time of the last write to a segment, as measured with the size. */
    long writtenMillis;

    /** Whether measuring or deleting the files has failed. */
    boolean hasFailed;

    CatalogEntry(String id) {
        this.id = id;
        this.owner = id;
    }

    /** Names the data for operators. */
    String describe(String scope) {
        return "data %s.%s of %s%s"
                .formatted(scope, id, owner, realm.isEmpty() ? "" : " in realm " + realm);
    }
}
