/**
 * Translates Crossbar and Bondy configurations into a Patchbay instance directory.
 *
 * <p>Used only by {@code bin/patchbay import}, outside the OSGi framework.
 */
@NullMarked
package io.patchbay.migration;

import org.jspecify.annotations.NullMarked;
