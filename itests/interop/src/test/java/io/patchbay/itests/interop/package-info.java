/**
 * Interoperability tests of third-party clients against the built distribution. Each library runs
 * in a separate process, an {@link io.patchbay.itests.interop.Agent}, controlled by the tests.
 */
@NullMarked
package io.patchbay.itests.interop;

import org.jspecify.annotations.NullMarked;
