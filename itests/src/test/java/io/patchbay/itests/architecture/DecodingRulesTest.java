package io.patchbay.itests.architecture;

import static io.patchbay.itests.architecture.ForbiddenCalls.forbid;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;

import io.patchbay.json.Json;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.ValueReader;

/**
 * Requires the shipped bundles to decode with a budget that draws on a memory account. Each rule
 * lists the exempt classes, with the reason that no client can exhaust the heap through them.
 */
@AnalyzeClasses(packages = "io.patchbay", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class DecodingRulesTest {
    private static final String PARSER_LIBRARIES =
            "(com\\.fasterxml\\.jackson|com\\.nimbusds|net\\.minidev|org\\.yaml|org\\.snakeyaml|io\\.swagger|io\\.modelcontextprotocol)\\..*";
    private static final String PARSER_METHODS =
            "create\\w*Parser|read(Values?|Tree|Contents)|parse\\w*|load\\w*|compose\\w*|deserialize\\w*|getSingle(Data|Node)|process|getJWTClaimsSet|get\\w+AsJSON\\w+";

    @ArchTest
    static void payloadsAreDecodedWithABudget(JavaClasses classes) {
        forbid(classes, target -> is(target, Payload.class, "args|kwargs"));
    }

    @ArchTest
    static void readersAreGivenABudget(JavaClasses classes) {
        forbid(
                classes,
                target ->
                        is(target, ValueReader.class, "read|readList|readMap")
                                && target.getRawParameterTypes().isEmpty());
    }

    @ArchTest
    static void budgetsComeFromAnAccount(JavaClasses classes) {
        forbid(
                classes,
                target -> is(target, DecodeBudget.class, "<init>"),
                // They connect a budget to an account.
                "MemoryAccount",
                "RequestMemoryAccount",
                "HttpExchange",
                "ConversionMemory",
                // They add a limit to another budget.
                "DataLimits",
                "McpJson",
                // They implement the methods that the other rules restrict.
                "Payload",
                "ValueReader",
                "Json",
                // Options and details, which the codec limits where they enter the cluster.
                "MessageCodec",
                "ChannelReader",
                "HistoryEvent",
                // Payloads of a few kilobytes, whose values are not kept.
                "RelayElection",
                "Trace",
                // It limits the conversion of stored contracts, one at a time.
                "ToolSchemas",
                // It evaluates the constants of a template, within a fixed cost.
                "EvaluationContext");
    }

    @ArchTest
    static void onlyTrustedJsonIsReadWithoutABudget(JavaClasses classes) {
        forbid(
                classes,
                target -> is(target, Json.class, "read"),
                // Files of the operator or of the router itself.
                "ApiFileLoader",
                "AuditLogProcedures",
                "BridgeSpecFile",
                "BridgeSpecRepository",
                "Checkpoints",
                "CatalogFile",
                "DeployState",
                "Feature",
                "SourceLedger",
                // Stored records, which were limited when they were written.
                "ApiSpecRepository",
                "BridgeRecordCodec",
                "RecordBinder",
                "RecordJsonCodec",
                "SpecRepository",
                // The bundled meta-schemas.
                "JsonNodeAdapter",
                // One API document at a time per node.
                "DocumentParser");
    }

    @ArchTest
    static void onlyShortJsonIsReadWithAFixedLimit(JavaClasses classes) {
        forbid(
                classes,
                target -> is(target, Json.class, "readSmall"),
                // Tokens, cookies and requests with a small fixed limit.
                "HttpCredentials",
                "HttpWampEndpoint",
                "Jws",
                "PendingLogin",
                // Limited responses of servers that the operator has configured.
                "ClientCredentialsGrant",
                "IssuerClient",
                "SchemaRegistryClient",
                "ServiceAuthenticator",
                // Records that a node has written.
                "ClusterInventory",
                "DurableSubscription");
    }

    @ArchTest
    static void librariesParseOnlyLimitedInput(JavaClasses classes) {
        forbid(
                classes,
                target ->
                        target.getOwner().getName().matches(PARSER_LIBRARIES)
                                && target.getName().matches(PARSER_METHODS)
                                && !target.getOwner().getName().matches(".*(Algorithm|Scope)"),
                // They charge a budget.
                "Json",
                "McpJson",
                // Tokens with a small fixed limit.
                "Jws",
                "JwtSubjectResolver",
                "JwtVerifier",
                "ProtectedResource",
                // Limited responses of servers that the operator has configured.
                "IssuerClient",
                "OidcClient",
                // One API document at a time per node.
                "DocumentParser",
                "YamlLoader");
    }

    private static boolean is(CodeUnitAccessTarget target, Class<?> owner, String names) {
        return target.getName().matches(names) && target.getOwner().isAssignableTo(owner);
    }

    /** Checks calls and method references, except for those of a class to itself. */
}
