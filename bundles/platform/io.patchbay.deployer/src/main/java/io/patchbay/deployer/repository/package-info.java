/**
 * The jars in the deploy directory and the retained copies of earlier versions. Also used by the
 * launcher, outside the OSGi framework.
 */
@NullMarked
package io.patchbay.deployer.repository;

import org.jspecify.annotations.NullMarked;
