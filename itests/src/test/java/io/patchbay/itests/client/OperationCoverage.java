package io.patchbay.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.jsonschema.CompiledSchema;
import io.patchbay.reference.DeclaredOperations;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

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

    /** The positional results of the calls of the same threads. */
    private static final InheritableThreadLocal<Queue<Result>> RESULTS =
            new InheritableThreadLocal<>();

    private record Result(String procedure, List<?> args) {}

    /** Records that a call succeeded, with its positional results. */
    public static void markCovered(String procedure, List<?> args) {
        markCovered(procedure);
        Queue<Result> results = RESULTS.get();
        if (results != null) {
            results.add(new Result(procedure, args));
        }
    }

    /** Records that an operation succeeded. */
    public static void markCovered(String operation) {
        Set<String> covered = COVERED.get();
        if (covered != null) {
            covered.add(operation);
        }
    }

    private static Set<String> declaredOperations(Method method) {
        Exercises exercises = method.getAnnotation(Exercises.class);
        return exercises == null ? Set.of() : Set.of(exercises.value());
    }

    @Override
    public void beforeTestExecution(ExtensionContext context) {
        COVERED.set(ConcurrentHashMap.newKeySet());
        RESULTS.set(new ConcurrentLinkedQueue<>());
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        Set<String> covered = COVERED.get();
        List<Result> results = List.copyOf(RESULTS.get());
        COVERED.remove();
        RESULTS.remove();
        if (context.getExecutionException().isPresent()) {
            return;
        }
        Set<String> declared = declaredOperations(context.getRequiredTestMethod());
        assertThat(covered).as("the operations that succeeded").containsAll(declared);
        for (ManagementOperation operation : DeclaredOperations.ALL) {
            if (declared.contains(operation.uri())) {
                results.stream()
                        .filter(result -> result.procedure().equals(operation.uri()))
                        .forEach(result -> checkResult(operation, result.args()));
            }
        }
    }

    private static void checkResult(ManagementOperation operation, List<?> args) {
        if (operation.result() == null) {
            assertThat(args).as("the result of %s", operation.uri()).isEmpty();
        } else if (!args.isEmpty() || !operation.isResultOptional()) {
            assertThat(args).as("the result of %s", operation.uri()).hasSize(1);
            var schema = (Map<?, ?>) DeclaredOperations.toJson(operation.result(), true);
            assertThat(CompiledSchema.of(schema).validate(args.getFirst(), new DecodeBudget()))
                    .as("differences from the declared result of %s in %s", operation.uri(), args)
                    .isEmpty();
        }
    }
}
