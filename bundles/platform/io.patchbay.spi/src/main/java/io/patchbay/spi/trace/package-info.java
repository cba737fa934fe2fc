/** Distributed tracing: the interface of the tracer, and W3C Trace Context propagation. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.trace;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
