/** The command-line tool that creates the cluster's certificates, and expiry monitoring. */
@NullMarked
package io.patchbay.cluster.pki;

import org.jspecify.annotations.NullMarked;
