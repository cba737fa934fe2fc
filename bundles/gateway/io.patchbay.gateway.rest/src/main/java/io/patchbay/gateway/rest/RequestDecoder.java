package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.schema.JsonSchema;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.jsonschema.CompiledSchema;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decodes and validates the body and the parameters of one request. */
record RequestDecoder(ApiOperation operation, HttpRequest http, BodyCodec bodyCodec) {
    /**
     * Returns the template variable {@code request}.
     *
     * @throws GatewayException if the body or a parameter is invalid
     */
    Map<String, Object> decode(Map<String, String> bindings, String language, String requestId) {
        try {
            Object body = decodedBody();
            validateBody(body);
            var request = RequestVariables.request(http, bindings, body, language, requestId);
            if (operation.isTyped()) {
                new ParameterDecoder(http, bindings).addTo(request, operation.parameters());
            }
            return request;
        } catch (DecodeLimitException e) {
            throw e.isTemporary() ? e : invalidData(413, "the decoded request body is too large");
        }
    }

    /**
     * Decodes the body. A body that is only forwarded stays binary, unless {@code accepts} names
     * its structured type and it is not compressed.
     */
    private @Nullable Object decodedBody() {
        String contentType = String.join(",", http.header("content-type"));
        String type = MediaType.baseType(contentType);
        List<String> encodings = http.header("content-encoding");
        boolean isEncoded =
                !encodings.isEmpty() && !encodings.stream().allMatch("identity"::equalsIgnoreCase);
        boolean isOnlyForwarded =
                operation.isStreamed() && operation.trafficPolicy().schema().isEmpty();
        if (isOnlyForwarded && (isEncoded || !isAcceptedStructuredType(type))) {
            return http.body();
        }
        if (isEncoded && http.body().length > 0 && BodyCodec.requiresDecoding(type)) {
            throw invalidData(415, "this operation does not accept a content-encoding");
        }
        boolean isMultipart =
                operation.isTyped() && type.equals(MultipartForm.TYPE) && http.body().length > 0;
        Object body =
                isMultipart
                        ? MultipartForm.decode(
                                contentType, http.body(), http.exchange().openDecodeBudget())
                        : bodyCodec.decode(
                                contentType, http.body(), http.exchange().openDecodeBudget());
        return isMultipart || (operation.isTyped() && type.equals(BodyCodec.FORM))
                ? operation
                        .resource()
                        .version()
                        .schemas()
                        .types(operation.requestSchema())
                        .convert(body)
                : body;
    }

    private boolean isAcceptedStructuredType(String type) {
        return BodyCodec.isStructured(type)
                && operation.requestPolicy().accepts().stream()
                        .map(MediaType::baseType)
                        .anyMatch(type::equals);
    }

    private void validateBody(@Nullable Object body) {
        Optional<Boolean> isRequired = operation.isBodyRequired();
        if (isRequired.orElse(false) && http.body().length == 0 && !operation.isStreamed()) {
            throw invalidData(400, "the request body is missing");
        }
        boolean isBodyOmitted =
                http.body().length == 0 && (!operation.expectsBody() || !isRequired.orElse(true));
        Optional<CompiledSchema> schema = operation.trafficPolicy().schema();
        if (schema.isPresent() && !isBodyOmitted) {
            List<JsonSchema.Violation> violations =
                    schema.get().validate(body, http.exchange().openDecodeBudget());
            if (!violations.isEmpty()) {
                throw GatewayException.schemaViolation(violations);
            }
        }
    }
}
