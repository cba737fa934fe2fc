/**
 * The WAMP data model: messages, URIs, options, payloads and error URIs. Depends only on the JDK
 * and may be used by any bundle.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.wamp;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
