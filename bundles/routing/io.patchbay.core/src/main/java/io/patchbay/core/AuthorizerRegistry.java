package io.patchbay.core;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The bound and the required authorizers. While a required one is missing, a placeholder refuses
 * all requests except those needed for a repair. The placeholder replaces an authorizer atomically,
 * so no request is checked by neither. Thread-safe.
 */
final class AuthorizerRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizerRegistry.class);
    private static final Uri BUNDLE_PROCEDURES = Uri.of("bondy.bundle.");

    private final BooleanSupplier isStopping;
    private final Map<Authorizer, String> bundles = new LinkedHashMap<>();
    private final Set<RequiredPlugin> required = new LinkedHashSet<>();
    private final ProblemReporter problems = new ProblemReporter();
    private volatile List<Authorizer> active = List.of();
    private volatile List<RequiredPlugin> missing = List.of();
    private volatile CompletableFuture<Void> available = CompletableFuture.allOf();
    private volatile CompletableFuture<Boolean> deployed = CompletableFuture.completedFuture(true);

    AuthorizerRegistry(BooleanSupplier isStopping) {
        this.isStopping = isStopping;
    }

    /**
     * @param bundle the symbolic name of the bundle that provides the authorizer
     */
    synchronized void add(Authorizer authorizer, String bundle) {
        bundles.put(PluginGuard.guard(Authorizer.class, authorizer), bundle);
        update();
    }

    synchronized void remove(Authorizer authorizer) {
        bundles.remove(PluginGuard.guard(Authorizer.class, authorizer));
        update();
    }

    synchronized void require(RequiredPlugin requirement) {
        required.add(requirement);
        update();
    }

    synchronized void release(RequiredPlugin requirement) {
        required.remove(requirement);
        update();
    }

    private void update() {
        List<RequiredPlugin> before = missing;
        List<RequiredPlugin> after = required.stream().filter(this::isMissing).toList();
        var authorizers = new ArrayList<>(bundles.keySet());
        if (!after.isEmpty()) {
            authorizers.addFirst(new Placeholder());
            available = before.isEmpty() ? new CompletableFuture<>() : available;
        }
        active = List.copyOf(authorizers);
        missing = after;
        if (after.stream().noneMatch(requirement -> requirement.isDeploying())) {
            deployed.complete(true);
        } else if (deployed.isDone()) {
            deployed = new CompletableFuture<>();
        }
        if (after.isEmpty() && available.complete(null) && !isStopping.getAsBoolean()) {
            LOG.info("No authorizer is missing; serving requests");
        }
        var faults = new HashMap<String, String>();
        for (RequiredPlugin requirement : after) {
            boolean isFault = !requirement.isDeploying() && !isStopping.getAsBoolean();
            if (isFault) {
                faults.put(requirement.bundle(), describe(requirement));
            }
            if (isFault && !before.contains(requirement)) {
                LOG.error("Refusing all requests, because {}", describe(requirement));
            }
        }
        problems.replaceAll(ProblemKind.AUTHORIZER_MISSING, faults);
    }

    /** Stops reporting problems. */
    void close() {
        problems.close();
    }

    private boolean isMissing(RequiredPlugin requirement) {
        return Collections.frequency(bundles.values(), requirement.bundle()) < requirement.count();
    }

    /**
     * Allows the router's own management traffic, and the bundle procedures if they are granted.
     * Also allows the calls of dynamic authenticators, whose refusal would count as a wrong secret.
     */
    private static Decision allowOnlyRepair(Session session, Uri uri) {
        boolean isInternal =
                uri.isReserved() && Identity.TRUSTED.equals(session.identity().authrole());
        boolean callsAuthenticator = session.identity().equals(RealmDirectory.AUTH_CALLER);
        boolean managesBundles =
                session.realm().equals(RealmDirectory.MASTER) && uri.startsWith(BUNDLE_PROCEDURES);
        return isInternal || callsAuthenticator || managesBundles
                ? Decision.ALLOW
                : Decision.FAILED;
    }

    /** Stands in for the missing authorizers. */
    private static final class Placeholder implements Authorizer {
        @Override
        public Decision authorize(Session session, Action action, Uri uri, MatchPolicy match) {
            return allowOnlyRepair(session, uri);
        }

        @Override
        public String explain(Session session, Action action, Uri uri, MatchPolicy match) {
            return "a required authorizer is missing; see the problems of the node";
        }
    }

    private static String describe(RequiredPlugin requirement) {
        String problem = requirement.problem();
        return "the authorizer of bundle %s is missing: %s"
                .formatted(
                        requirement.bundle(), problem.isEmpty() ? "it is being deployed" : problem);
    }

    /** Returns the authorizers that must all allow a request. */
    List<Authorizer> active() {
        return active;
    }

    /** Returns a future that is complete while no required authorizer is missing. */
    CompletableFuture<Void> available() {
        return available;
    }

    /** Returns a future that is complete unless a missing authorizer is being deployed. */
    CompletableFuture<Boolean> deployed() {
        return deployed;
    }

    /** Returns why requests are refused, or empty if they are not. */
    Optional<String> unmetCondition() {
        return missing.stream()
                .map(AuthorizerRegistry::describe)
                .reduce((first, second) -> first + "; " + second);
    }
}
