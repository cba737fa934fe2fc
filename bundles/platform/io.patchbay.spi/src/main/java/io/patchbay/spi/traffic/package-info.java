/**
 * Lets the traffic bundle observe the sessions and messages of the core; see {@link
 * io.patchbay.spi.traffic.TrafficSource}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.traffic;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
