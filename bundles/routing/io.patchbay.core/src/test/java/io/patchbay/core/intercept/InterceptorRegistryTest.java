package io.patchbay.core.intercept;

import static io.patchbay.api.intercept.MessageKind.CALL;
import static io.patchbay.api.intercept.MessageKind.PUBLICATION;
import static io.patchbay.api.intercept.MessageKind.RESULT;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.InterceptorScope;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class InterceptorRegistryTest {
    private static final Uri REALM = Uri.of("realm1");
    private static final RequiredPlugin DEPLOYING = requirement("");
    private static final RequiredPlugin DEPLOYED = requirement("it has stopped");

    private final InterceptorRegistry registry = new InterceptorRegistry(() -> false);
    private final List<InterceptorScope> scopes = new ArrayList<>();
    private final Interceptor late =
            new TestInterceptor("late", 0, scopes::add, message -> Verdict.accept());

    @AfterEach
    void close() {
        registry.close();
    }

    private static RequiredPlugin requirement(String problem) {
        return new RequiredPlugin(RequiredPlugin.Kind.INTERCEPTOR, "acme", 1, problem);
    }

    private static Interceptor selecting(String name, int order, String prefix) {
        Selector selector = Selector.of(MatchPolicy.PREFIX, prefix, CALL, RESULT);
        return TestInterceptor.of(name, order, selector, message -> Verdict.accept());
    }

    private List<String> chain(MessageKind kind, String uri) {
        return registry.table().chainOf(kind, REALM, Uri.of(uri)).stream()
                .map(String::valueOf)
                .toList();
    }

    private void change(RequiredPlugin from, RequiredPlugin to) {
        registry.require(to);
        registry.release(from);
    }

    @Test
    void ordersByOrderBundleAndNameAndReversesResults() {
        registry.add(selecting("a", 1, ""), "a");
        registry.add(selecting("a", 0, ""), "b");
        registry.add(selecting("c", 0, ""), "a");
        registry.add(selecting("b", 0, ""), "a");

        assertThat(chain(CALL, "x")).containsExactly("a/b", "a/c", "b/a", "a/a");
        assertThat(chain(RESULT, "x")).containsExactly("a/a", "b/a", "a/c", "a/b");
        assertThat(chain(CALL, "bondy.user.add")).isEmpty();
    }

    @Test
    void selectsByRealmKindAndPatternUntilUnregistered() {
        registry.add(late, "acme");
        scopes.getFirst()
                .select(
                        List.of(
                                Selector.of(MatchPolicy.EXACT, "a.b", CALL).inRealm(REALM),
                                Selector.of(MatchPolicy.WILDCARD, ".b", CALL),
                                Selector.of(MatchPolicy.PREFIX, "c.", CALL)
                                        .inRealm(Uri.of("other"))));

        assertThat(chain(CALL, "a.b")).containsExactly("acme/late");
        assertThat(chain(CALL, "z.b")).containsExactly("acme/late");
        assertThat(chain(CALL, "c.d")).isEmpty();
        assertThat(chain(PUBLICATION, "a.b")).isEmpty();

        scopes.getFirst().select(List.of());
        assertThat(chain(CALL, "a.b")).isEmpty();

        registry.remove(late);
        scopes.getFirst().select(List.of(Selector.of(MatchPolicy.PREFIX, "", CALL)));
        assertThat(registry.table().isEmpty()).isTrue();
    }

    @Test
    void rejectsEverythingFromStartupUntilFirstSelection() {
        registry.require(DEPLOYING);
        registry.startServing();
        registry.add(late, "acme");
        change(DEPLOYING, DEPLOYED);

        assertThat(chain(PUBLICATION, "any")).containsExactly("acme (missing)");
        assertThat(registry.started()).isNotDone();
        assertThat(registry.unmetCondition().orElseThrow()).contains("has not selected");
        assertThat(NodeHealth.problems())
                .noneMatch(problem -> problem.message().contains("has not selected"));

        scopes.getFirst().select(List.of());
        assertThat(chain(PUBLICATION, "any")).isEmpty();
        assertThat(registry.started()).isDone();
        assertThat(registry.unmetCondition()).isEmpty();
    }

    @Test
    void addedBundleRejectsNothingUnlessItFails() {
        registry.startServing();
        registry.require(DEPLOYING);
        assertThat(chain(CALL, "any")).isEmpty();

        registry.add(
                new TestInterceptor("broken", 0, scope -> scope.select(null), message -> null),
                "acme");
        change(DEPLOYING, DEPLOYED);
        assertThat(chain(CALL, "any")).containsExactly("acme (missing)");
        assertThat(registry.started()).isDone();

        change(DEPLOYED, DEPLOYING);
        assertThat(chain(CALL, "any")).containsExactly("acme (missing)");

        registry.release(DEPLOYING);
        assertThat(registry.table().isEmpty()).isTrue();
    }

    /** A bundle with an activator can register more interceptors than the deployer has counted. */
    @Test
    void keepsSelectionOfEachInterceptorDuringReplacement() {
        Interceptor first = selecting("first", 0, "a.");
        Interceptor second = selecting("second", 0, "b.");
        registry.add(first, "acme");
        registry.add(second, "acme");
        registry.require(DEPLOYED);
        registry.startServing();

        change(DEPLOYED, DEPLOYING);
        registry.remove(first);
        assertThat(chain(CALL, "a.x")).containsExactly("acme/first (missing)");
        registry.remove(second);
        registry.add(selecting("first", 0, "a."), "acme");

        assertThat(chain(CALL, "a.x")).containsExactly("acme/first");
        assertThat(chain(CALL, "b.x")).containsExactly("acme/second (missing)");
        assertThat(chain(CALL, "c.x")).isEmpty();
        assertThat(registry.unmetCondition()).isEmpty();

        change(DEPLOYING, DEPLOYED);
        assertThat(chain(CALL, "b.x")).isEmpty();
    }

    @Test
    void leavesNoGapWhileInterceptorsWithSameNameAreReplaced() {
        Interceptor first = selecting("late", 0, "a.");
        registry.add(first, "acme");
        registry.add(late, "acme");
        List<Selector> selection = List.of(Selector.of(MatchPolicy.PREFIX, "b.", CALL));
        scopes.getFirst().select(selection);
        registry.require(DEPLOYING);
        registry.startServing();

        registry.remove(first);
        scopes.getFirst().select(selection);
        assertThat(chain(CALL, "a.x")).containsExactly("acme/late (missing)");
        registry.remove(late);
        registry.add(selecting("late", 0, "a."), "acme");
        assertThat(chain(CALL, "b.x")).containsExactly("acme/late (missing)");

        registry.add(selecting("late", 0, "b."), "acme");
        change(DEPLOYING, DEPLOYED);
        assertThat(chain(CALL, "a.x")).containsExactly("acme/late");
        assertThat(chain(CALL, "b.x")).containsExactly("acme/late");
    }

    @Test
    void stoppedInterceptorRejectsItsSelectionAndMakesNodeUnready() {
        Interceptor interceptor = selecting("check", 0, "a.");
        registry.add(interceptor, "acme");
        registry.require(DEPLOYED);

        registry.remove(interceptor);

        assertThat(chain(CALL, "a.x")).containsExactly("acme/check (missing)");
        assertThat(chain(CALL, "b.x")).isEmpty();
        assertThat(registry.unmetCondition())
                .contains("the interceptor of bundle acme is missing: it has stopped");
    }
}
