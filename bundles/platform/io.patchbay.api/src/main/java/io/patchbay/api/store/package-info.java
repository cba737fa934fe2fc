/**
 * Replicated storage for plug-ins; see {@link io.patchbay.api.store.RealmDocuments}.
 *
 * <p><b>Provisional.</b> This package may get a new major version in any release.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.store;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
