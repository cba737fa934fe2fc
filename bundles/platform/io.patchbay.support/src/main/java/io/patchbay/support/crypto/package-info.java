/** Hashes, signatures and random secrets, implemented with the JDK providers. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.crypto;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
