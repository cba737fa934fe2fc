/** Session views and in-process sessions, for bundles that act as clients of a realm. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.session;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
