/** Node addresses, seeds and link settings. */
@NullMarked
package io.patchbay.cluster.config;

import org.jspecify.annotations.NullMarked;
