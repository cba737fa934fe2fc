package io.patchbay.itests.architecture;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Keeps tests that run in parallel from stalling each other's threads. */
@AnalyzeClasses(packages = "io.patchbay.itests")
@ArchTag("slow")
class TestThreadsTest {
    private static final String FLOODS = "Flood|FloodingUpstream|OverloadIT";
    private static final String RUN_ALONE = "SoakActivities|PresenceBenchmarkIT";

    @ArchTest
    static final ArchRule ONLY_FLOODS_USE_VIRTUAL_THREADS =
            noClasses()
                    .that()
                    .haveNameNotMatching(".*\\.(" + FLOODS + "|" + RUN_ALONE + ")(\\$.*)?")
                    .should()
                    .accessTargetWhere(target(nameMatching(".*Virtual.*")))
                    .because("a flood starves other virtual threads; use Background.start");
}
