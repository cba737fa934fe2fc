/** The API of the durable key-value store; see {@link io.patchbay.spi.store.Store}. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.store;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
