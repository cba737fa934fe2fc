/** The conversion between MQTT topics and URIs, for the MQTT connector and for expressions. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.mqtt;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
