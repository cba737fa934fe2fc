/**
 * The record of what is wrong on this node. Components report to it through a {@link
 * io.patchbay.support.health.ProblemReporter}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.health;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
