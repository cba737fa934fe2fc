/**
 * Installs, resolves, starts and stops bundles in the OSGi framework. The launcher uses the
 * resolver too.
 */
@NullMarked
package io.patchbay.deployer.framework;

import org.jspecify.annotations.NullMarked;
