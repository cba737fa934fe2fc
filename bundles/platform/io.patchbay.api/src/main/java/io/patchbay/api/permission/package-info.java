/** The actions that require authorization, and the permissions of a session to perform them. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.api.permission;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
