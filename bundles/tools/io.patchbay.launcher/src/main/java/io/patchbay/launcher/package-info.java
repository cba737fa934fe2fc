/**
 * Starts the OSGi framework with the bundles listed in the features.
 *
 * <p>Loaded from the class path and not visible to bundles.
 */
@NullMarked
package io.patchbay.launcher;

import org.jspecify.annotations.NullMarked;
