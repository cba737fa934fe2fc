/** Lets the core queue one large message on many connections without copying it. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
