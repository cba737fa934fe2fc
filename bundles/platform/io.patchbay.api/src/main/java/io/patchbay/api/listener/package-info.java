/** The handle that services return when a listener is added. Used by the other API packages. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.listener;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
