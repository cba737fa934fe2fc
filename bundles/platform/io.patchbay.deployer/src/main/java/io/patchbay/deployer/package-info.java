/**
 * Decides which version of each bundle runs, replaces bundles transactionally and reports their
 * state. Private to this bundle.
 */
@NullMarked
package io.patchbay.deployer;

import org.jspecify.annotations.NullMarked;
