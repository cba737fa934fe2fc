package io.patchbay.deployer;

import io.patchbay.deployer.repository.BundleJar;

import org.osgi.framework.Bundle;

/** A bundle in the framework and the jar from which the deployer installed it. */
record InstalledBundle(BundleJar jar, Bundle bundle) {}
