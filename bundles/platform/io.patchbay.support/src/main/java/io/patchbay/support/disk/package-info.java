/**
 * What all stored data shares: owner-only files, disk budgets, commit marks, damage reports and
 * detached data.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.disk;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
