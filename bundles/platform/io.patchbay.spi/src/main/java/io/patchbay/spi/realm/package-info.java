/**
 * Realms and their authentication, authorization and routing rules. The bundle that manages users
 * and grants provides them to the router through {@link io.patchbay.spi.realm.RealmDirectory}.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.spi.realm;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
