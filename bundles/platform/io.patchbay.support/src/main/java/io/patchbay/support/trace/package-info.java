/** Distributed tracing: the hooks that bundles call, and W3C Trace Context propagation. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.trace;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
