/**
 * Readers and writers of serialized values, independent of the WAMP message structure. A serializer
 * implements {@link io.patchbay.wamp.format.Format}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.wamp.format;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
