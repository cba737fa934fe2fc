/** Helpers that this bundle shares with the router's own bundles. Not part of the plug-in API. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.wamp.internal;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
