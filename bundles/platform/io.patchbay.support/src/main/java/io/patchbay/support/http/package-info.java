/** HTTP utilities that are independent of the server implementation. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.http;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
