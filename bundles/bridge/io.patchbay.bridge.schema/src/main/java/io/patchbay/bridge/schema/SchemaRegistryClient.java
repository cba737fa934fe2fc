package io.patchbay.bridge.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * A blocking client for the REST API of Confluent Schema Registry. Not thread-safe.
 *
 * <p>Methods throw {@link InvalidSchemaException} if the registry states that a schema does not
 * exist or is unacceptable, and {@link IOException} for all other failures.
 */
final class SchemaRegistryClient implements AutoCloseable {
    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";
    private static final String URL_EXPECTED =
            "one or more http:// or https:// URLs without credentials or a query";

    /** The limit for one response, and for the text of a schema with all its references. */
    private static final int MAX_SCHEMA_BYTES = MemoryPolicy.SCHEMA.intBytes();

    private static final String TOO_LARGE =
            "the schema is too large; with its references it may have %d bytes at this heap size"
                    .formatted(MAX_SCHEMA_BYTES);

    /**
     * The error codes for an unknown subject, version or schema, and for an incompatible or invalid
     * schema. A plain 404 is not among them, because it usually means that the URL is wrong.
     */
    private static final Set<Integer> SCHEMA_ERRORS =
            Set.of(40401, 40402, 40403, 409, 40901, 42201, 42202, 42208);

    private final List<String> urls;
    private final Optional<String> authorization;
    private final OutboundClient http;
    private int currentUrl;

    record Registered(int id, SchemaSource source) {}

    SchemaRegistryClient(ConfigReader settings, Outbound outbound) {
        urls = readUrls(settings);
        authorization = readAuthorization(settings);
        ConnectionSettings connection = outbound.validate(settings);
        if (connection.timeoutOrDefault().toMinutes() >= 5) {
            throw settings.invalid("timeout", "a positive duration below 5m");
        }
        if (authorization.isPresent() && connection.oauth().isEnabled()) {
            throw settings.get("oauth").invalidSecret("either oauth, a token or a username");
        }
        http = outbound.open("schema registry " + urls.getFirst(), connection);
    }

    private static List<String> readUrls(ConfigReader settings) {
        List<String> urls = settings.getStringList("url");
        if (urls.isEmpty() || !urls.stream().allMatch(SchemaRegistryClient::isBaseUrl)) {
            throw settings.invalid("url", URL_EXPECTED);
        }
        return urls.stream().map(url -> url.replaceFirst("/$", "")).toList();
    }

    private static boolean isBaseUrl(String url) {
        return UrlBuilder.isValid(url) && !url.contains("?");
    }

    private static Optional<String> readAuthorization(ConfigReader settings) {
        Optional<String> token = settings.findString("token");
        if (token.isPresent() && !token.get().matches("[!-~]+")) {
            throw settings.get("token").invalidSecret("printable ASCII characters without spaces");
        }
        if (!settings.has("username") && !settings.has("password")) {
            return token.map(value -> "Bearer " + value);
        }
        if (token.isPresent()) {
            throw settings.get("token").invalidSecret("either a token or a username and password");
        }
        String pair = settings.getString("username") + ":" + settings.getString("password");
        return Optional.of("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
    }

    /** Fetches the schema with an ID, and its references. */
    Registered byId(int id, String type) throws IOException, InvalidSchemaException {
        try {
            return new Registered(id, new Resolver(type).resolve("", get("/schemas/ids/" + id)));
        } catch (ConfigException e) {
            throw unexpectedResponse(e);
        }
    }

    /** Fetches a version of a subject, and its references. */
    Registered byVersion(String subject, String version, String type)
            throws IOException, InvalidSchemaException {
        try {
            ConfigReader response = get(path(subject) + "/versions/" + version);
            return new Registered(idOf(response), new Resolver(type).resolve("", response));
        } catch (ConfigException e) {
            throw unexpectedResponse(e);
        }
    }

    /**
     * Finds the ID of a schema in a subject. Each reference is in the subject that has its name.
     *
     * @param register whether to register the schemas that are absent
     */
    Registered byContent(String subject, SchemaSource schema, String type, boolean register)
            throws IOException, InvalidSchemaException {
        var references = new HashMap<String, Object>();
        List<SchemaSource> ordered = schema.inDependencyOrder();
        try {
            for (SchemaSource reference : ordered.subList(0, ordered.size() - 1)) {
                String name = reference.name();
                ConfigReader found = lookUp(name, toJson(reference, type, references), register);
                int version = found.getInt("version", 1, Integer.MAX_VALUE);
                references.put(name, Map.of("name", name, "subject", name, "version", version));
            }
            ConfigReader found = lookUp(subject, toJson(schema, type, references), register);
            return new Registered(idOf(found), schema);
        } catch (ConfigException e) {
            throw unexpectedResponse(e);
        }
    }

    private static byte[] toJson(SchemaSource schema, String type, Map<String, Object> known) {
        List<?> references = schema.references().stream().map(it -> known.get(it.name())).toList();
        return Json.write(
                Map.of("schemaType", type, "schema", schema.text(), "references", references));
    }

    private ConfigReader lookUp(String subject, byte[] schema, boolean register)
            throws IOException, InvalidSchemaException {
        try {
            return request(path(subject), schema);
        } catch (InvalidSchemaException absent) {
            if (!register) {
                throw absent;
            }
            request(path(subject) + "/versions", schema); // the response lacks the version
            return request(path(subject), schema);
        }
    }

    private static int idOf(ConfigReader response) {
        return response.getInt("id", 0, Integer.MAX_VALUE);
    }

    private static String path(String subject) throws InvalidSchemaException {
        if (subject.length() > 1000) {
            throw new InvalidSchemaException("the subject name is invalid: it is too long");
        }
        try {
            // The subjects of Protobuf imports are file paths.
            return UrlBuilder.RELATIVE.append("/subjects/").value(subject, true).toString();
        } catch (IllegalArgumentException e) {
            throw new InvalidSchemaException("the subject name is invalid: " + e.getMessage());
        }
    }

    private static IOException unexpectedResponse(ConfigException e) {
        return new IOException("unexpected response from the schema registry: " + e.getMessage());
    }

    /** Fetches the references of one schema, each only once. */
    private final class Resolver {
        private final String type;
        private final Map<String, SchemaSource> resolved = new HashMap<>();
        private final Set<String> requested = new HashSet<>();
        private long bytes;

        Resolver(String type) {
            this.type = type;
        }

        SchemaSource resolve(String name, ConfigReader response)
                throws IOException, InvalidSchemaException {
            String text = response.getString("schema");
            String actualType = response.getString("schemaType", "AVRO");
            if (!actualType.equals(type)) {
                throw new InvalidSchemaException(
                        "the schema type is " + actualType + ", expected " + type);
            }
            bytes += text.length();
            if (bytes > MAX_SCHEMA_BYTES || requested.size() > SchemaSource.MAX_REFERENCES) {
                throw new InvalidSchemaException(TOO_LARGE);
            }
            var references = new ArrayList<SchemaSource>();
            for (ConfigReader reference : response.get("references").optionalItems("an array")) {
                references.add(resolveReference(reference));
            }
            return new SchemaSource(name, text, references);
        }

        private SchemaSource resolveReference(ConfigReader reference)
                throws IOException, InvalidSchemaException {
            String name = reference.getString("name");
            SchemaSource source = resolved.get(name);
            if (source != null) {
                return source;
            }
            if (!requested.add(name)) {
                throw new InvalidSchemaException("the reference " + name + " is circular");
            }
            int version = reference.getInt("version", -1, Integer.MAX_VALUE);
            String path = path(reference.getString("subject")) + "/versions/" + version;
            ConfigReader response;
            try {
                response = get(path);
            } catch (InvalidSchemaException absent) {
                response = get(path + "?deleted=true"); // old records outlive a soft delete
            }
            source = resolve(name, response);
            resolved.put(name, source);
            return source;
        }
    }

    private ConfigReader get(String path) throws IOException, InvalidSchemaException {
        return request(path, null);
    }

    /** Tries each URL once, starting with the last one that worked. Posts if there is a body. */
    private ConfigReader request(String path, byte @Nullable [] body)
            throws IOException, InvalidSchemaException {
        for (int attempt = 1; ; attempt++) {
            String url = urls.get(currentUrl);
            try {
                return parse(send(url + path, body));
            } catch (IOException e) {
                currentUrl = (currentUrl + 1) % urls.size();
                if (attempt == urls.size() || Thread.currentThread().isInterrupted()) {
                    throw new IOException(
                            "request to the schema registry " + url + " failed: " + e.getMessage(),
                            e);
                }
            }
        }
    }

    private HttpResponse send(String url, byte @Nullable [] body)
            throws IOException, InvalidSchemaException {
        var headers = new HashMap<String, List<String>>();
        headers.put("accept", List.of(MEDIA_TYPE + ", application/json"));
        authorization.ifPresent(value -> headers.put("authorization", List.of(value)));
        if (body != null) {
            headers.put("content-type", List.of(MEDIA_TYPE));
        }
        ClientRequest request =
                body == null
                        ? ClientRequest.of("GET", URI.create(url), headers, new byte[0])
                        : ClientRequest.of("POST", URI.create(url), headers, body);
        var response = http.send(request, MAX_SCHEMA_BYTES);
        try {
            return response.get();
        } catch (InterruptedException e) {
            response.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            OutboundException failure = OutboundException.of(e);
            if (failure.reason() == OutboundException.Reason.TOO_LARGE) {
                throw new InvalidSchemaException(TOO_LARGE);
            }
            throw failure;
        }
    }

    private static ConfigReader parse(HttpResponse response)
            throws IOException, InvalidSchemaException {
        int status = response.status();
        Object json;
        try {
            json = Json.readSmall(response.body());
        } catch (InvalidJsonException e) {
            throw new IOException("HTTP status " + status + " without a JSON body", e);
        }
        if (status == 200) {
            return ConfigReader.of("", json);
        }
        if (json instanceof Map<?, ?> error && error.get("error_code") instanceof Integer code) {
            if (SCHEMA_ERRORS.contains(code)) {
                throw new InvalidSchemaException(
                        "the registry returned error " + code + ": " + error.get("message"));
            }
            throw new IOException("HTTP status " + status + ", error code " + code);
        }
        throw new IOException("HTTP status " + status);
    }

    @Override
    public void close() {
        http.close();
    }
}
