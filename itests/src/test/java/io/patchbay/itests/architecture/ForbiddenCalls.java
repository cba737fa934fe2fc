package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;

import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds the calls of a method or constructor in the shipped bundles. */
final class ForbiddenCalls {
    private static final String NOT_SHIPPED =
            "io\\.patchbay\\.(cli|launcher|migration|testkit|testsupport|itests|bench)\\..*";

    private ForbiddenCalls() {}

    /**
     * Fails if a class makes a forbidden call, or if an exempt one makes none.
     *
     * @param exempt simple names of top-level classes
     */
    static void forbid(
            JavaClasses classes, Predicate<CodeUnitAccessTarget> isForbidden, String... exempt) {
        var violations = new TreeSet<String>();
        var unused = new TreeSet<>(List.of(exempt));
        for (JavaClass origin : classes) {
            if (origin.getName().matches(NOT_SHIPPED)) {
                continue;
            }
            String name = origin.getName().replaceAll(".*\\.|\\$.*", "");
            for (var access : origin.getCodeUnitAccessesFromSelf()) {
                if (isForbidden.test(access.getTarget())
                        && !access.getTargetOwner().equals(origin)) {
                    unused.remove(name);
                    if (!List.of(exempt).contains(name)) {
                        violations.add(
                                access.getTarget().getName()
                                        + " "
                                        + access.getSourceCodeLocation());
                    }
                }
            }
        }
        assertThat(violations).as("forbidden calls").isEmpty();
        assertThat(unused).as("exemptions that are not needed").isEmpty();
    }
}
