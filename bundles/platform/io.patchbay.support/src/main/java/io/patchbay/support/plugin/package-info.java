/** Selects among plug-in services and contains their failures. For bundles that call plug-ins. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.plugin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
