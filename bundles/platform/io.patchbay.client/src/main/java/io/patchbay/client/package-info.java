/** The client side of the WAMP protocol, for in-process sessions, relays and the command line. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
