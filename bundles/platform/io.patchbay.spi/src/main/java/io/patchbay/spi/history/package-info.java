/** The storage of event history; see {@link io.patchbay.spi.history.EventLogs}. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.history;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
