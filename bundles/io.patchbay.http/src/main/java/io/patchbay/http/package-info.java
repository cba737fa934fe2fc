/**
 * HTTP listeners on which bundles mount routes and upgrades, and an HTTP client.
 *
 * <p>Exported for bundles that serve or send HTTP requests.
 */
@Export
@Version("1.0.0")
@NullMarked
package io.patchbay.http;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
