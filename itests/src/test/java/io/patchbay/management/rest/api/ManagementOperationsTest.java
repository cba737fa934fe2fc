package io.patchbay.management.rest.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.http.spi.PathTrie.Match;
import io.patchbay.json.Json;
import io.patchbay.reference.DeclaredOperations;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Payload;
import io.swagger.v3.parser.OpenAPIV3Parser;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks every declared management operation, and the mapping of its routes to calls. It is in the
 * package of the admin API because it needs both that package's classes and all bundles.
 */
class ManagementOperationsTest {
    private static final AdminRoutes ROUTES = new AdminRoutes(DeclaredOperations.ALL);

    static Stream<Named<ManagementOperation>> operations() {
        return DeclaredOperations.ALL.stream()
                .map(operation -> Named.of(operation.uri(), operation));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void operationIsConsistentAndReachable(ManagementOperation operation) {
        assertThat(operation.summary()).matches("[A-Z].*[^.]");
        assertThat(operation.parameters()).extracting(Parameter::name).doesNotHaveDuplicates();
        if (operation.name().matches(".*\\.(get|list|status|info|summary|check|validate|verify)")) {
            assertThat(operation.isReadOnly()).as("is read-only").isTrue();
        }
        if (operation.name().matches(".*\\.(add|create|update|delete|remove|revoke|set|load).*")) {
            assertThat(operation.isReadOnly()).as("is exempt from the audit log").isFalse();
        }
        if (operation.isReadOnly()) {
            assertThat(operation.result()).as("the result").isNotNull();
        }
        for (ManagementOperation.Route route : operation.routes()) {
            Match<AdminRoute> match =
                    ROUTES.find(route.path().replaceAll("\\{\\w+}", "1")).get(route.method());
            assertThat(match.endpoint().operation()).isSameAs(operation);
            assertThat(match.endpoint().inputs())
                    .extracting(input -> input.parameter().name())
                    .containsAll(operation.parameters().stream().map(Parameter::name).toList());
        }
    }

    @ParameterizedTest
    @MethodSource("operations")
    void operationDeclaresWhereItsSubjectIs(ManagementOperation operation) {
        assertThat(operation.subject())
                .as("declare replicated(), onNode() or onEveryNode()")
                .isNotEqualTo(ManagementOperation.Subject.UNSPECIFIED);
        assertThat(operation.parameters().stream().anyMatch(it -> it.name().equals("node")))
                .as("has the keyword 'node'")
                .isEqualTo(operation.subject().belongsToNode());
        if (operation
                        .name()
                        .matches(
                                "(bundle|cluster.bundle|registration|subscription|feature|log|backup|problem|traffic|trace|bridge.dead_letter)\\..*|.*bridge.status|contract.list")
                || operation.summary().matches(".*\\b(this node|all nodes).*")) {
            assertThat(operation.subject().belongsToNode()).as("belongs to a node").isTrue();
        }
    }

    static List<String> uris() {
        return DeclaredOperations.ALL.stream().map(ManagementOperation::uri).toList();
    }

    @Test
    void namesAreUnique() {
        assertThat(DeclaredOperations.ALL)
                .extracting(ManagementOperation::name)
                .doesNotHaveDuplicates();
        assertThat(DeclaredOperations.namedSchemas())
                .extracting(Schema::name)
                .doesNotHaveDuplicates();
    }

    @Test
    void openApiDocumentIsValid() {
        String document = new String(Json.write(AdminOpenApi.document(ROUTES)), UTF_8);

        assertThat(new OpenAPIV3Parser().readContents(document).getMessages()).isEmpty();
    }

    /** The table fixes the routes that clients rely on. A new route need not be added. */
    @ParameterizedTest
    @CsvFileSource(resources = "routes.csv", delimiter = '|', quoteCharacter = '\'')
    void mapsRequestToCall(String line, String body, String call) {
        HttpRequest request = request(line, "application/json", body);
        Match<AdminRoute> match = match(request);
        Payload payload = bind(request);

        String kwargs =
                payload.kwargs().isEmpty() ? "" : " " + json(new TreeMap<>(payload.kwargs()));
        assertThat(match.endpoint().operation().name() + " " + json(payload.args()) + kwargs)
                .isEqualTo(call);
    }

    @ParameterizedTest
    @CsvSource({
        "POST /bundles, application/java-archive, 1",
        "POST /api_specs, application/yaml, 1",
        "POST /services/load_api_spec, Text/X-YAML; charset=utf-8, 1",
        "POST /services/validate_api_spec, application/json, 1048577"
    })
    void passesUploadWithoutParsingIt(String line, String mediaType, int size) {
        HttpRequest request = request(line, mediaType, "x".repeat(size));

        assertThat(bind(request).args()).containsExactly(request.body());
        assertThat(match(request).endpoint().operation().maxBodyBytes()).isGreaterThan(8 << 20);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POST /realms/r/users/u/change_password|{"old_pasword":1}|400|old_password
                    POST /services/create_backup|{"pth":1}|400|closest valid key
                    POST /services/check_bridge|{"smaple":1}|400|sample
                    POST /realms/r/users/u/aliases|{}|400|body field 'alias' is missing
                    POST /realms|[]|400|not a JSON object
                    POST /bundles|{}|415|expected application/java-archive
                    POST /bridges/m/dead_letters|{"ids":[1]}|400|does not accept a request body
                    DELETE /bridges/m/dead_letters?id=1||400|unknown query parameter 'id'
                    DELETE /realms/r/users/u/sources||400|query parameter 'cidr' is missing
                    DELETE /realms/r?force=perhaps||400|expected true or false
                    GET /realms/r/users?limit=many||400|'limit' is 'many'
                    GET /realms/r/sessions/x||400|path parameter 'session' is 'x'
                    GET /realms/r/registrations/x/callees||400|path parameter 'registration' is 'x'
                    """)
    void rejectsInvalidRequest(String line, String body, int status, String message) {
        assertThatThrownBy(() -> bind(request(line, "application/json", body)))
                .isInstanceOfSatisfying(
                        AdminApiException.class,
                        e -> {
                            assertThat(e.toResponse().status()).isEqualTo(status);
                            assertThat(e.toResponse().body()).asString().contains(message);
                        });
    }

    static HttpRequest request(String line, String mediaType, String body) {
        String[] parts = line.split("[ ?&]");
        var query = new HashMap<String, List<String>>();
        Stream.of(parts)
                .skip(2)
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> query.put(pair[0], List.of(pair[1])));
        return new HttpRequest(
                parts[0],
                new TargetUri("http", "admin.example", 18081, parts[1], ""),
                parts[1],
                query,
                Map.of("content-type", List.of(mediaType)),
                body == null ? new byte[0] : body.getBytes(UTF_8),
                TestClient.local(),
                HttpExchange.NONE);
    }

    private static Match<AdminRoute> match(HttpRequest request) {
        return ROUTES.find(request.target().path()).get(request.method());
    }

    static Payload bind(HttpRequest request) {
        Match<AdminRoute> match = match(request);
        return new ArgumentBinder(match.endpoint(), match.bindings(), request).payload();
    }

    private static String json(Object value) {
        return new String(Json.write(value), UTF_8);
    }
}
