package io.patchbay.gateway.rest.openapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.schema.JsonSchema;
import io.patchbay.gateway.rest.action.StaticAction;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.gateway.rest.spec.Parameter;
import io.patchbay.gateway.rest.spec.SecurityScheme;
import io.patchbay.json.Json;
import io.patchbay.jsonschema.CompiledSchema;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;

class OpenApiTest {
    private static final String DOCUMENT =
            """
            {"openapi": "3.1.0", "info": {"title": "Tools", "version": "2"},
             "servers": [{"url": "https://example.com/tools"}],
             "x-wamp-api": {"id": "com.example.tools", "realm_uri": "com.example"},
             "paths": {"/{shelf}/{name}": {"put": {
               "summary": "Put a tool on a shelf", "x-wamp-procedure": "com.example.put",
               "requestBody": {"content": {"application/json": {"schema": {"type": "object"}}}}}}}}
            """;

    private final ApiCompiler compiler =
            new ApiCompiler(
                    Map.of("wamp_call", new WampCallAction(), "static", new StaticAction()),
                    () -> 1);

    @Test
    void importsDocumentWithProcedureExtensions() throws Exception {
        var document = (Map<?, ?>) Json.read(DOCUMENT.getBytes(StandardCharsets.UTF_8));

        CompiledApi api =
                compiler.compile(
                        new OpenApiImporter(document).specification(), UnknownKeyPolicy.REJECT);
        ApiOperation put = api.versions().getFirst().resources().getFirst().operations().get("PUT");

        assertThat(api.id()).isEqualTo("com.example.tools");
        assertThat(put.trafficPolicy().schema()).isPresent();
        Map<String, ?> request =
                Map.of("bindings", Map.of("shelf", "A", "name", "saw"), "body", "sharp");
        assertThat(put.action().orElseThrow().params().evaluate(Map.of("request", request)))
                .asString()
                .contains("procedure=com.example.put", "args=[A, saw, sharp]");
    }

    @Test
    void importsReferenceInContentSchema() throws Exception {
        String body = "{\"contentSchema\": {\"$ref\": \"#/components/schemas/Tool\"}}";
        String components = "\"components\": {\"schemas\": {\"Tool\": {}}}, \"paths\"";
        String document =
                DOCUMENT.replace("{\"type\": \"object\"}", body).replace("\"paths\"", components);

        assertThat(compile(document).versions().getFirst().schemas().definitions())
                .containsKey("Tool");
    }

    @Test
    void normalizesSchemasOfOlderDrafts() throws Exception {
        String tuple = "{\"items\": [{}], \"additionalItems\": false}";
        var version =
                compile(DOCUMENT.replace("{\"type\": \"object\"}", tuple)).versions().getFirst();

        assertThat(version.schemas().definitions())
                .containsValue(Map.of("prefixItems", List.of(Map.of()), "items", false));
        Object count =
                Map.of(
                        "$ref",
                        "#/definitions/n",
                        "definitions",
                        Map.of("n", Map.of("type", "integer")));
        assertThat(version.schemas().types(version.schemas().normalize(count)).convert("7"))
                .isEqualTo(7L);
    }

    /** Compiles the document with a security requirement at the document or operation level. */
    private CompiledApi compileWithSecurity(String security, boolean isGlobal) throws Exception {
        String schemes =
                """
                "components": {"securitySchemes": {
                  "users": {"type": "http", "scheme": "Basic"},
                  "tokens": {"type": "http", "scheme": "bearer"},
                  "keys": {"type": "apiKey", "in": "header", "name": "X-Key"},
                  "cookies": {"type": "apiKey", "in": "cookie", "name": "key"},
                  "provider": {"type": "openIdConnect", "openIdConnectUrl": "https://example.com"}}},
                """;
        String requirement = "\"security\": " + security + ", ";
        String anchor = isGlobal ? "\"paths\"" : "\"summary\"";
        return compile(
                DOCUMENT.replace("\"servers\"", schemes + "\"servers\"")
                        .replace(anchor, requirement + anchor));
    }

    private CompiledApi compile(String text) throws Exception {
        var document = (Map<?, ?>) Json.read(text.getBytes(StandardCharsets.UTF_8));
        return compiler.compile(
                new OpenApiImporter(document).specification(), UnknownKeyPolicy.REJECT);
    }

    private static ApiOperation put(CompiledApi api) {
        return api.versions().getFirst().resources().getFirst().operations().get("PUT");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[{\"users\": []}]|basic|authorization",
                "[{\"tokens\": []}]|ticket|authorization",
                "[{\"keys\": []}]|api_key|x-key",
                "[{\"provider\": [\"admin\"]}]|ticket|authorization",
                "[{}, {\"cookies\": []}, {\"users\": []}]|basic|authorization",
                "[]|none|authorization",
                "[{}]|none|authorization"
            })
    void importsSupportedSecurityRequirements(String requirement, String type, String header)
            throws Exception {
        for (boolean isGlobal : List.of(true, false)) {
            SecurityScheme security =
                    put(compileWithSecurity(requirement, isGlobal)).requestPolicy().security();

            assertThat(security.type()).isEqualTo(type);
            assertThat(security.header()).isEqualTo(header);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[{\"cookies\": []}]|/components/securitySchemes/cookies is an object",
                "[{\"missing\": []}]|/components/securitySchemes/missing is missing",
                "[{\"tokens\": [], \"keys\": []}]|/put/security is an array",
                "\"tokens\"|/put/security is \"tokens\""
            })
    void rejectsUnsupportedSecurityRequirements(String requirement, String expectedMessage) {
        assertThatThrownBy(() -> compileWithSecurity(requirement, false))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void requiresTheScopesOfAllSchemesThatShareOneToken() throws Exception {
        CompiledApi api =
                compileWithSecurity("[{\"tokens\": [\"read\"], \"provider\": [\"write\"]}]", true);

        assertThat(put(api).requestPolicy().security().scopeSets())
                .containsExactly(List.of("read", "write"));
    }

    @Test
    void acceptsTheScopesOfEveryAlternativeWithTheSameCredential() throws Exception {
        CompiledApi api =
                compileWithSecurity(
                        """
                        [{}, {"provider": ["admin"]}, {"users": []}, {"tokens": ["read", "write"]}]
                        """,
                        true);

        assertThat(put(api).requestPolicy().security().scopeSets())
                .containsExactly(List.of("admin"), List.of("read", "write"));
        assertThat(
                        Json.write(
                                new OpenApiExporter(api, api.versions().getFirst(), false)
                                        .document()))
                .asString(StandardCharsets.UTF_8)
                .contains("[{\"ticket\":[\"admin\"]},{\"ticket\":[\"read\",\"write\"]}]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "provider | openid | []",
                "provider | email, admin | [admin]",
                "tokens | openid, profile, offline_access, read | [read]",
                "tokens | email | [email]"
            })
    void doesNotRequireOpenIdConnectScopesAsGroups(String scheme, String scopes, String expected)
            throws Exception {
        String requirement =
                "[{\"%s\": [\"%s\"]}]".formatted(scheme, scopes.replace(", ", "\", \""));

        CompiledApi api = compileWithSecurity(requirement, true);

        assertThat(put(api).requestPolicy().security().describeScopes()).isEqualTo(expected);
    }

    @Test
    void servesTokenEndpointForOAuth2Scheme() {
        var importer =
                importer(
                        """
        /a:
          put:
            x-wamp-procedure: com.example.call
            security: [{bearer: [admin]}, {oauth: [openid, write]}]
        """,
                        """
        components:
          securitySchemes:
            bearer: {type: http, scheme: bearer}
            oauth: {type: oauth2, flows: {password: {tokenUrl: /login, scopes: {}}}}
        """);

        CompiledApi api = compiler.compile(importer.specification(), UnknownKeyPolicy.REJECT);

        SecurityScheme security = put(api).requestPolicy().security();
        assertThat(security.type()).isEqualTo("oauth2");
        assertThat(security.scopeSets()).containsExactly(List.of("admin"), List.of("write"));
        assertThat(importer.warnings())
                .anyMatch(warning -> warning.contains("/oauth/token"))
                .anyMatch(warning -> warning.contains("'openid' is not checked"));
    }

    @Test
    void importsReferencedSchemas() throws Exception {
        String schemas =
                """
                "components": {"schemas": {"Unused": {},
                  "Tool": {"type": "object", "properties": {
                    "size": {"$ref": "#/components/schemas/Size"},
                    "parts": {"items": {"$ref": "#/components/schemas/Tool"}}}},
                  "Size": {"type": "integer"}}},
                """;
        CompiledApi api =
                compile(
                        DOCUMENT.replace("\"servers\"", schemas + "\"servers\"")
                                .replace(
                                        "{\"type\": \"object\"}",
                                        "{\"$ref\": \"#/components/schemas/Tool\"}"));

        CompiledSchema schema = put(api).trafficPolicy().schema().orElseThrow();
        assertThat(
                        schema.validate(
                                Map.of("size", 1L, "parts", List.of(Map.of())), new DecodeBudget()))
                .isEmpty();
        assertThat(
                        schema.validate(
                                Map.of("parts", List.of(Map.of("size", "large"))),
                                new DecodeBudget()))
                .extracting(JsonSchema.Violation::pointer)
                .contains("/parts/0/size");

        Map<String, Object> exported =
                new OpenApiExporter(api, api.versions().getFirst(), false).document();
        assertThat(Json.write(exported))
                .asString(StandardCharsets.UTF_8)
                .contains("\"$ref\":\"#/components/schemas/Size.request\"")
                .doesNotContain("Unused", "\"#/$defs");
    }

    @Test
    void roundTripsExportedDocument() throws Exception {
        var document = (Map<?, ?>) Json.read(DOCUMENT.getBytes(StandardCharsets.UTF_8));
        CompiledApi api =
                compiler.compile(
                        new OpenApiImporter(document).specification(), UnknownKeyPolicy.REJECT);

        Map<String, Object> exported =
                new OpenApiExporter(api, api.versions().getFirst(), true).document();
        CompiledApi reimported =
                compiler.compile(
                        new OpenApiImporter(exported).specification(), UnknownKeyPolicy.REJECT);

        assertThat(
                        new OpenApiExporter(reimported, reimported.versions().getFirst(), true)
                                .document())
                .isEqualTo(exported);
        assertThat(Json.write(exported))
                .asString(StandardCharsets.UTF_8)
                .contains("/{shelf}/{name}");
    }

    @Test
    void omitsExtensionsFromPublicDocument() throws Exception {
        var document = (Map<?, ?>) Json.read(DOCUMENT.getBytes(StandardCharsets.UTF_8));
        CompiledApi api =
                compiler.compile(
                        new OpenApiImporter(document).specification(), UnknownKeyPolicy.REJECT);

        byte[] exported =
                Json.write(new OpenApiExporter(api, api.versions().getFirst(), false).document());

        assertThat(exported)
                .asString(StandardCharsets.UTF_8)
                .doesNotContain("com.example", "x-wamp");
    }

    @ParameterizedTest
    @CsvSource({
        "file:///etc/passwd",
        "https://example.com/tool.json",
        "tool.yaml#/Tool",
        "#/missing"
    })
    void rejectsReferencesOutsideTheDocument(String reference) {
        String text =
                DOCUMENT.replace("{\"type\": \"object\"}", "{\"$ref\": \"" + reference + "\"}");

        assertThatThrownBy(() -> compile(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reference);
    }

    @Test
    void rejectsYamlThatExpandsExcessively() {
        var yaml = new StringBuilder("a0: &a0 [x, x, x, x]\n");
        for (int i = 1; i < 30; i++) {
            yaml.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }

        assertThatThrownBy(
                        () ->
                                DocumentParser.parse(
                                        yaml.toString().getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("too large");
    }

    private static OpenApiImporter importer(String paths) {
        return importer(paths, "");
    }

    private static OpenApiImporter importer(String paths, String otherFields) {
        String yaml =
                """
        openapi: 3.0.3
        info: {title: Tools, version: '1'}
        servers: [{url: /tools}]
        x-wamp-api: {id: tools, realm_uri: com.example}
        paths:
        """;
        return new OpenApiImporter(
                DocumentParser.parse(
                        (yaml + paths.indent(2) + otherFields).getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void mergesEquivalentPathsAndWarnsAboutThoseItCannotServe() {
        var importer =
                importer(
                        """
        /a/{id}: {get: &call {x-wamp-procedure: com.example.call}}
        /a/{name}/:
          parameters: [{name: name, in: path, schema: {type: integer}}]
          get: *call
          put: *call
        /b#create: {post: *call}
        """);

        CompiledApi api = compiler.compile(importer.specification(), UnknownKeyPolicy.REJECT);

        assertThat(api.versions().getFirst().resources())
                .singleElement()
                .satisfies(path -> assertThat(path.operations()).containsOnlyKeys("GET", "PUT"));
        assertThat(put(api).parameters()).extracting(Parameter::name).containsExactly("id");
        assertThat(importer.warnings())
                .anyMatch(warning -> warning.startsWith("/paths/~1a~1{name}~1/get: not served"))
                .anyMatch(warning -> warning.startsWith("/paths/~1b#create: not served"));
    }

    @Test
    void convertsOpenApi30SchemaKeywords() {
        var importer =
                importer(
                        """
        /a:
          put:
            x-wamp-procedure: com.example.call
            requestBody:
              content:
                application/json:
                  schema:
                    required: [id, note]
                    properties:
                      id: {readOnly: true}
                      note: {nullable: true, enum: ['{{text}}', no]}
        """);

        CompiledSchema schema =
                put(compiler.compile(importer.specification(), UnknownKeyPolicy.REJECT))
                        .trafficPolicy()
                        .schema()
                        .orElseThrow();

        for (String note : Arrays.asList(null, "{{text}}", "no")) {
            assertThat(schema.validate(Collections.singletonMap("note", note), new DecodeBudget()))
                    .isEmpty();
        }
        assertThat(schema.validate(Map.of("note", "other"), new DecodeBudget())).isNotEmpty();
        assertThat(schema.validate(Map.of(), new DecodeBudget())).isNotEmpty();
    }
}
