/** Node discovery, the membership view and network partition detection. */
@NullMarked
package io.patchbay.cluster.membership;

import org.jspecify.annotations.NullMarked;
