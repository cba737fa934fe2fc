package io.patchbay.launcher;

import java.util.List;

/** A named group of bundles that are installed together. */
record BundleFeature(String name, List<Entry> bundles) {

    /** A bundle and its start level. */
    record Entry(BundleCoordinates id, int startLevel) {}
}
