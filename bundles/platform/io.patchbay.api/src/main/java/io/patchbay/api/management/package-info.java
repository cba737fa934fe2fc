/**
 * The extension point for the {@code bondy.*} management procedures; see {@link
 * io.patchbay.api.management.ManagementProcedures}.
 *
 * <p><b>Provisional.</b> This package may get a new major version in any release.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.management;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
