/** Event loops, queues, retry delays and a clock that orders concurrent changes. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.concurrent;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
