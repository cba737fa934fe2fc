/**
 * Read access to the contracts of a realm's procedures, topics and errors; see {@link
 * io.patchbay.api.contract.Catalog}.
 *
 * <p><b>Provisional.</b> This package may get a new major version in any release.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.contract;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
