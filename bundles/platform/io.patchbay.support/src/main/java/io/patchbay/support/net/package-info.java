/** IP address ranges, for source rules and trusted proxies. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.net;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
