/** Rate limiting and sanitizing of log messages that a peer can trigger repeatedly. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.log;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
