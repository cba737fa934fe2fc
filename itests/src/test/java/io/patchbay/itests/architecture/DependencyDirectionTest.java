package io.patchbay.itests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.onlyDependOnClassesThat;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Enforces the layering of the bundles: the protocol, then the API, then the shared layers, then
 * all other bundles, which must not depend on each other. Add every new bundle to {@link #BUNDLES}.
 */
@AnalyzeClasses(packages = "io.patchbay", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class DependencyDirectionTest {
    private static final String WAMP = "io.patchbay.wamp";
    private static final String API = "io.patchbay.api";
    private static final String DEPLOYER = "io.patchbay.deployer";
    private static final String TEST_KIT = "io.patchbay.testkit";
    private static final String TEST_SUPPORT = "io.patchbay.testsupport";
    private static final String BROKERS = "io.patchbay.itests.brokers";

    /** Not a bundle. It reads features and checks jars with classes of the deployer. */
    private static final String LAUNCHER = "io.patchbay.launcher";

    /** Not a bundle. It validates the configuration with classes of the launcher. */
    private static final String CLI = "io.patchbay.cli";

    /** Besides the launcher, the command line needs the serializer for its WAMP sessions. */
    private static final List<String> CLI_DEPENDENCIES =
            List.of(LAUNCHER, "io.patchbay.serializer.json");

    /** A library that only the converters may use. */
    private static final String SCHEMA = "io.patchbay.bridge.schema";

    private static final List<String> CONVERTERS =
            List.of("io.patchbay.bridge.avro", "io.patchbay.bridge.protobuf");

    /** Bundles that other bundles may depend on. Each may depend on those listed before it. */
    private static final List<String> SHARED_LAYERS =
            List.of(
                    "io.patchbay.spi",
                    "io.patchbay.pki",
                    "io.patchbay.json",
                    "io.patchbay.support",
                    "io.patchbay.client",
                    "io.patchbay.journal",
                    "io.patchbay.jwt",
                    "io.patchbay.expression",
                    "io.patchbay.jsonschema",
                    "io.patchbay.net",
                    "io.patchbay.http");

    private static final List<String> BUNDLES =
            List.of(
                    WAMP,
                    API,
                    "io.patchbay.spi",
                    "io.patchbay.pki",
                    "io.patchbay.json",
                    "io.patchbay.support",
                    "io.patchbay.client",
                    "io.patchbay.journal",
                    "io.patchbay.jwt",
                    "io.patchbay.expression",
                    "io.patchbay.jsonschema",
                    "io.patchbay.core",
                    "io.patchbay.security",
                    "io.patchbay.net",
                    "io.patchbay.http",
                    "io.patchbay.transport.rawsocket",
                    "io.patchbay.transport.websocket",
                    "io.patchbay.transport.http",
                    "io.patchbay.staticfiles",
                    "io.patchbay.migration",
                    "io.patchbay.serializer.json",
                    "io.patchbay.serializer.msgpack",
                    "io.patchbay.serializer.cbor",
                    "io.patchbay.serializer.ubjson",
                    "io.patchbay.auth.anonymous",
                    "io.patchbay.auth.password",
                    "io.patchbay.auth.wampcra",
                    "io.patchbay.auth.scram",
                    "io.patchbay.auth.cryptosign",
                    "io.patchbay.auth.trust",
                    "io.patchbay.auth.tls",
                    "io.patchbay.auth.jwt",
                    "io.patchbay.identity.endpoints",
                    "io.patchbay.gateway.outbound",
                    "io.patchbay.relay",
                    "io.patchbay.eventlog",
                    "io.patchbay.presence",
                    "io.patchbay.identity.oauth2server",
                    "io.patchbay.identity.oidcclient",
                    "io.patchbay.auth.ticket",
                    "io.patchbay.auth.cookie",
                    "io.patchbay.auth.oauth2",
                    "io.patchbay.management.wamp",
                    "io.patchbay.management.rest",
                    "io.patchbay.console",
                    "io.patchbay.gateway.rest",
                    "io.patchbay.metrics",
                    "io.patchbay.tracing",
                    "io.patchbay.mcp",
                    "io.patchbay.traffic",
                    "io.patchbay.contracts",
                    "io.patchbay.store",
                    "io.patchbay.cluster",
                    "io.patchbay.bridge",
                    "io.patchbay.bridge.webhook",
                    "io.patchbay.bridge.kafka",
                    "io.patchbay.bridge.mqtt",
                    SCHEMA,
                    "io.patchbay.bridge.avro",
                    "io.patchbay.bridge.protobuf",
                    "io.patchbay.store.replication",
                    DEPLOYER,
                    LAUNCHER,
                    CLI,
                    TEST_KIT,
                    TEST_SUPPORT,
                    BROKERS);

    /** Packages that are always allowed: build-time annotations and the JDK. */
    private static final String[] ANNOTATIONS = {
        "org.jspecify.annotations..",
        "org.osgi.annotation..",
        "org.osgi.service.component.annotations..",
        "java.."
    };

    @ArchTest
    static final ArchRule wampDependsOnlyOnJdk =
            classes()
                    .that(resideInAPackage(WAMP + ".."))
                    .should(onlyDependOnClassesThat(packages(ANNOTATIONS, WAMP)));

    @ArchTest
    static final ArchRule apiDependsOnlyOnWamp =
            classes()
                    .that(resideInAPackage(API + ".."))
                    .should(
                            onlyDependOnClassesThat(
                                    packages(ANNOTATIONS, "javax.net.ssl", WAMP, API)));

    /** The SDK contains neither the SPI nor the shared layers. */
    @ArchTest
    static final ArchRule testKitDependsOnlyOnTheSdk =
            noClasses()
                    .that()
                    .resideInAPackage("io.patchbay.testkit..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("io.patchbay.spi..", "io.patchbay.support..");

    /** It proves that a plug-in can do the same. */
    @ArchTest
    static final ArchRule contractsUseOnlyThePublicApi =
            classes()
                    .that(resideInAPackage("io.patchbay.contracts.."))
                    .should(
                            onlyDependOnClassesThat(
                                    packages(
                                            ANNOTATIONS,
                                            "org.slf4j",
                                            WAMP,
                                            API,
                                            "io.patchbay.contracts")));

    @ArchTest
    static final ArchRule noBundleDependsOnCore =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.patchbay.core..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.patchbay.core..");

    @ArchTest
    static final ArchRule mcpUsesOnlyThePublicApi =
            classes()
                    .that(resideInAPackage("io.patchbay.mcp.."))
                    .should(
                            onlyDependOnClassesThat(
                                    resideOutsideOfPackage("io.patchbay..")
                                            .or(
                                                    packages(
                                                            ANNOTATIONS,
                                                            WAMP,
                                                            API,
                                                            "io.patchbay.mcp"))));

    @ArchTest
    static final ArchRule nettyStaysInTransports =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            "io.patchbay.net..",
                            "io.patchbay.transport..",
                            "io.patchbay.http..",
                            "io.patchbay.cluster..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule sqliteStaysInTheStore =
            noClasses()
                    .that()
                    .resideOutsideOfPackages("io.patchbay.store..", "org.sqlite..")
                    .or()
                    .resideInAPackage("io.patchbay.store.replication..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.sqlite..");

    /** The exceptions build patterns from constants and literals, or match no client data. */
    @ArchTest
    static final ArchRule backtrackingPatternsAreConstants =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            DEPLOYER + "..",
                            LAUNCHER + "..",
                            CLI + "..",
                            "io.patchbay.migration..",
                            "io.patchbay.testkit..",
                            "io.patchbay.testsupport..",
                            "io.patchbay.itests..")
                    .and()
                    .haveNameNotMatching(
                            ".*\\.(PathVariants\\$Rewrite|SecretFilter|kafka\\.SourceOptions|YamlLoader\\$.*)")
                    .should()
                    .callMethodWhere(
                            DescribedPredicate.describe(
                                    "Pattern.compile is called outside of a static initializer",
                                    call ->
                                            call.getTargetOwner().isEquivalentTo(Pattern.class)
                                                    && call.getName().equals("compile")
                                                    && !call.getOrigin()
                                                            .getName()
                                                            .equals("<clinit>")))
                    .because("a configured pattern must match in linear time; use RE2/J");

    /** These bundles handle the messages and requests of clients. */
    @ArchTest
    static final ArchRule clientDataIsNotCopiedToProbingTables =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            WAMP + "..",
                            "io.patchbay.core..",
                            "io.patchbay.http..",
                            "io.patchbay.gateway..",
                            "io.patchbay.serializer..",
                            "io.patchbay.transport..")
                    .should()
                    .callMethod(Set.class, "copyOf", Collection.class)
                    .orShould()
                    .callMethod(Map.class, "copyOf", Map.class)
                    .because("they take quadratic time for colliding keys; use HashSet or HashMap");

    /** The exception is part of the public API, and MemoryPolicyTest checks that it agrees. */
    @ArchTest
    static final ArchRule onlyTheMemoryPolicyAsksForTheHeapSize =
            noClasses()
                    .that()
                    .haveNameNotMatching(".*\\.(MemoryPolicy|DecodeBudget)")
                    .should()
                    .callMethod(Runtime.class, "maxMemory")
                    .because("all shares of the heap must fit together; add one to MemoryPolicy");

    @ArchTest
    static final ArchRule bundlesFormNoCycles =
            slices().assignedFrom(new ByBundle()).should().beFreeOfCycles();

    @ArchTest
    static final ArchRule packagesFormNoCycles =
            slices().matching("io.patchbay.(**)").should().beFreeOfCycles();

    /** Each package of the core may depend only on the packages of earlier layers. */
    @ArchTest
    static void coreIsLayered(JavaClasses classes) {
        List<List<String>> layers =
                List.of(
                        List.of("registry", "runtime", "balance"),
                        List.of("quota", "intercept"),
                        List.of("session"),
                        List.of("remote"),
                        List.of("broker", "dealer"),
                        List.of("realm"),
                        List.of("meta", "connection"),
                        List.of("cluster", "local"));
        for (int i = 0; i < layers.size(); i++) {
            for (String name : layers.get(i)) {
                String[] forbidden =
                        layers.stream()
                                .skip(i)
                                .flatMap(List::stream)
                                .filter(other -> !other.equals(name))
                                .map(other -> "io.patchbay.core." + other)
                                .toArray(String[]::new);
                noClasses()
                        .that()
                        .resideInAPackage("io.patchbay.core." + name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(forbidden)
                        .check(classes);
            }
        }
    }

    @ArchTest
    static void siblingBundlesAreIndependent(JavaClasses classes) {
        for (String bundle : BUNDLES) {
            noSiblingDependencies(bundle).check(classes);
        }
    }

    @ArchTest
    static void everyBundleIsListed(JavaClasses classes) {
        assertThat(classes)
                .allSatisfy(type -> assertThat(bundleOf(type)).as(type.getName()).isNotEmpty());
    }

    private static ArchRule noSiblingDependencies(String bundle) {
        List<String> layers = SHARED_LAYERS.contains(bundle) ? layersBelow(bundle) : SHARED_LAYERS;
        List<String> forbidden =
                BUNDLES.stream()
                        .filter(other -> !other.equals(bundle))
                        .filter(other -> !List.of(WAMP, API).contains(other))
                        .filter(other -> !layers.contains(other))
                        .filter(other -> !(CONVERTERS.contains(bundle) && other.equals(SCHEMA)))
                        .filter(other -> !(bundle.equals(LAUNCHER) && other.equals(DEPLOYER)))
                        .filter(other -> !(bundle.equals(TEST_SUPPORT) && other.equals(TEST_KIT)))
                        .filter(other -> !(bundle.equals(BROKERS) && other.equals(TEST_SUPPORT)))
                        .filter(other -> !(bundle.equals(CLI) && CLI_DEPENDENCIES.contains(other)))
                        .toList();
        return noClasses()
                .that(DescribedPredicate.describe(bundle, type -> bundleOf(type).equals(bundle)))
                .should()
                .dependOnClassesThat(
                        DescribedPredicate.describe(
                                "one of " + forbidden, type -> forbidden.contains(bundleOf(type))))
                .allowEmptyShould(true);
    }

    private static List<String> layersBelow(String layer) {
        return SHARED_LAYERS.subList(0, SHARED_LAYERS.indexOf(layer));
    }

    private static DescribedPredicate<JavaClass> packages(String[] libraries, String... bundles) {
        Stream<String> bundlePackages = Stream.of(bundles).map(bundle -> bundle + "..");
        return resideInAnyPackage(
                Stream.concat(Stream.of(libraries), bundlePackages).toArray(String[]::new));
    }

    /**
     * Returns the bundle whose name is the longest prefix of the type's package, or an empty
     * string.
     */
    private static String bundleOf(JavaClass type) {
        return BUNDLES.stream()
                .filter(bundle -> (type.getPackageName() + ".").startsWith(bundle + "."))
                .max(Comparator.comparingInt(String::length))
                .orElse("");
    }

    private static final class ByBundle implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String bundle = bundleOf(type);
            return bundle.isEmpty() ? SliceIdentifier.ignore() : SliceIdentifier.of(bundle);
        }

        @Override
        public String getDescription() {
            return "bundles";
        }
    }
}
