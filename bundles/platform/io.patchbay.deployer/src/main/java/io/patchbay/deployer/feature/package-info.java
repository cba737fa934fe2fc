/**
 * Feature definitions and the operator's selection. Also used by the launcher, outside the OSGi
 * framework.
 */
@NullMarked
package io.patchbay.deployer.feature;

import org.jspecify.annotations.NullMarked;
