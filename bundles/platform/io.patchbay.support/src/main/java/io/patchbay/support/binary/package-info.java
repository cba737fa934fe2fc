/** Field encodings for the binary formats of queues and inter-node messages. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.binary;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
