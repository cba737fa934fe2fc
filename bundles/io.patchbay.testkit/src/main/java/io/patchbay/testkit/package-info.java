/**
 * Contract tests and test doubles for plug-ins.
 *
 * <p>For tests only.
 */
@Export
@Version("1.0.0")
@NullMarked
package io.patchbay.testkit;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
