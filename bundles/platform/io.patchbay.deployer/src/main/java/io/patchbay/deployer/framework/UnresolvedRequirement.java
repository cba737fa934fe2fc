package io.patchbay.deployer.framework;

import static org.osgi.framework.Constants.EFFECTIVE_DIRECTIVE;
import static org.osgi.framework.Constants.EFFECTIVE_RESOLVE;
import static org.osgi.framework.Constants.FILTER_DIRECTIVE;
import static org.osgi.framework.Constants.RESOLUTION_DIRECTIVE;
import static org.osgi.framework.Constants.RESOLUTION_MANDATORY;

import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A requirement that prevents a bundle from resolving.
 *
 * @param description the required capability, such as {@code package com.acme, version >= 1.0}
 * @param cause a relative clause that explains why it is missing
 */
record UnresolvedRequirement(String description, String cause) {
    private static final Pattern NAME = Pattern.compile("\\(([a-z.]+)=([^)*]+)\\)");
    private static final Pattern VERSION = Pattern.compile("(!?)\\(version(>=|<=|=)([^)]+)\\)");

    static List<UnresolvedRequirement> of(BundleRevision revision, FrameworkWiring wiring) {
        var missing = new ArrayList<UnresolvedRequirement>();
        for (BundleRequirement requirement : revision.getDeclaredRequirements(null)) {
            List<BundleRevision> providers =
                    wiring.findProviders(requirement).stream()
                            .map(BundleCapability::getRevision)
                            .filter(found -> found.getBundle().getState() != Bundle.UNINSTALLED)
                            .toList();
            if (isMandatory(requirement)
                    && providers.stream()
                            .noneMatch(p -> p.equals(revision) || p.getWiring() != null)) {
                missing.add(
                        new UnresolvedRequirement(
                                describe(requirement), cause(requirement, providers)));
            }
        }
        return missing;
    }

    private static boolean isMandatory(BundleRequirement requirement) {
        var directives = requirement.getDirectives();
        return RESOLUTION_MANDATORY.equals(
                        directives.getOrDefault(RESOLUTION_DIRECTIVE, RESOLUTION_MANDATORY))
                && EFFECTIVE_RESOLVE.equals(
                        directives.getOrDefault(EFFECTIVE_DIRECTIVE, EFFECTIVE_RESOLVE));
    }

    private static String cause(BundleRequirement requirement, List<BundleRevision> providers) {
        if (!providers.isEmpty()) {
            return "which "
                    + providers.getFirst().getSymbolicName()
                    + " would provide if it resolved";
        }
        return describe(requirement).matches("package io\\.patchbay\\.(api|wamp)\\b.*")
                ? "which this router's API does not provide; build the bundle against its SDK"
                : "which no bundle provides";
    }

    /** Returns a description such as {@code package com.acme.codec, version >= 1.0 and < 2.0}. */
    static String describe(BundleRequirement requirement) {
        String filter = requirement.getDirectives().getOrDefault(FILTER_DIRECTIVE, "");
        Matcher name = NAME.matcher(filter);
        String subject = (name.find() ? name.group(2) : filter) + versionRange(filter);
        return switch (requirement.getNamespace()) {
            case "osgi.ee" -> "the Java runtime " + subject;
            case "osgi.wiring.package" -> "package " + subject;
            case "osgi.wiring.bundle" -> "bundle " + subject;
            default -> requirement.getNamespace() + " " + subject;
        };
    }

    private static String versionRange(String filter) {
        List<String> bounds =
                VERSION.matcher(filter).results().map(UnresolvedRequirement::bound).toList();
        return bounds.isEmpty() ? "" : ", version " + String.join(" and ", bounds);
    }

    private static String bound(MatchResult comparison) {
        String operator = comparison.group(2);
        String negated = operator.equals(">=") ? "<" : ">";
        return (comparison.group(1).isEmpty() ? operator : negated) + " " + comparison.group(3);
    }

    @Override
    public String toString() {
        return description + ", " + cause;
    }
}
