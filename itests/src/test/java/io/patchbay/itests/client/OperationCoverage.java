package io.patchbay.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JUnit extension that verifies that a test successfully invoked every operation in its {@link
 * Exercises} annotation.
 */
public final class OperationCoverage
        implements BeforeTestExecutionCallback, AfterTestExecutionCallback {
    /**
     * The operations invoked by the test's thread and its child threads. Thread-local because tests
     * run concurrently.
     */
    private static final InheritableThreadLocal<Set<String>> COVERED =
            new InheritableThreadLocal<>();

    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{[a-z]+}");

    /** Records that an operation succeeded. */
    public static void markCovered(String operation) {
        Set<String> covered = COVERED.get();
        if (covered != null) {
            covered.add(operation);
        }
    }

    /** Returns the operations that the tests of the given classes declare. */
    public static Set<String> declaredBy(Class<?>... tests) {
        return Stream.of(tests)
                .flatMap(test -> Stream.of(test.getDeclaredMethods()))
                .flatMap(method -> declaredOperations(method).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> declaredOperations(Method method) {
        Exercises exercises = method.getAnnotation(Exercises.class);
        return exercises == null ? Set.of() : Set.of(exercises.value());
    }

    @Override
    public void beforeTestExecution(ExtensionContext context) {
        COVERED.set(ConcurrentHashMap.newKeySet());
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        if (context.getExecutionException().isEmpty()) {
            assertThat(declaredOperations(context.getRequiredTestMethod()))
                    .as("covered operations: %s", COVERED.get())
                    .allMatch(OperationCoverage::isCovered);
        }
    }

    private static boolean isCovered(String operation) {
        String pattern =
                Stream.of(PATH_PARAMETER.split(operation, -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^/]+"));
        return COVERED.get().stream().anyMatch(Pattern.compile(pattern).asMatchPredicate());
    }
}
