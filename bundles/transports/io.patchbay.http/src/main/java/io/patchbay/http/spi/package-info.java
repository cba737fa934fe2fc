/**
 * Types for bundles that serve HTTP requests: path matching, error statuses, protocol upgrades,
 * origin checks, credentials and the router's cookies.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.http.spi;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
