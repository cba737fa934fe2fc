/**
 * The extension point for the actions of gateway API specifications; see {@link
 * io.patchbay.api.gateway.GatewayActionHandler}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.gateway;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
