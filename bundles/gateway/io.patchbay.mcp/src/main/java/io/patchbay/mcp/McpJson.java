package io.patchbay.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;

import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.jackson2.JacksonMcpJsonMapper;
import io.modelcontextprotocol.spec.McpError;
import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.CallToolResult;
import io.modelcontextprotocol.spec.McpSchema.ErrorCodes;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCRequest;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCResponse;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import reactor.core.publisher.Mono;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Reads and writes the JSON of MCP messages, with limits for what clients send. Thread-safe. */
final class McpJson {
    static final String MEDIA_TYPE = "application/json";

    private static final int MAX_DEPTH = 64;
    private static final int MAX_TOKENS = 100_000;
    private static final int MAX_DESCRIPTION_LENGTH = 8192;

    /**
     * Limits written JSON, which exists in several copies. The limit of a WAMP message does not,
     * because a payload grows up to thirteenfold as escaped text and structured content.
     */
    static final long MAX_WRITTEN_BYTES = Math.min(16 << 20, DecodeBudget.DEFAULT_LIMIT_BYTES / 4);

    /** Keeps a payload, which is written up to three times, from stalling the event loop. */
    private static final long MAX_PAYLOAD_TEXT_BYTES = Math.min(4 << 20, MAX_WRITTEN_BYTES);

    /** Does not canonicalize member names, because the table would retain those of clients. */
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxTokenCount(MAX_TOKENS)
                                    .build())
                    .build();

    private static final ObjectMapper JACKSON =
            new ObjectMapper(FACTORY).enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    static final McpJsonMapper MAPPER = new JacksonMcpJsonMapper(JACKSON);

    private McpJson() {}

    /** Loads the classes of the mapper and of Reactor, which would stall an event loop. */
    static void warmUp() {
        var request = new JSONRPCRequest(McpSchema.METHOD_PING, 1, Map.of());
        Mono.just(request)
                .map(McpJson::write)
                .map(json -> parse(json, new DecodeBudget()))
                .subscribe();
        write(Tool.builder("tool", Map.of("type", "object")).build());
        write(JSONRPCResponse.result(1, CallToolResult.builder().addTextContent("text").build()));
    }

    /** Charges the values of a message before the SDK, which takes no budget, creates them. */
    private static void chargeValues(String json, DecodeBudget budget) throws IOException {
        try (JsonParser parser = FACTORY.createParser(json)) {
            while (parser.nextToken() != null) {
                switch (parser.currentToken()) {
                    case START_OBJECT -> budget.chargeValue(Map.of());
                    case START_ARRAY -> budget.chargeValue(List.of());
                    case FIELD_NAME -> budget.chargeEntry(parser.currentName());
                    case END_OBJECT, END_ARRAY -> {}
                    default -> budget.chargeValue(parser.getText());
                }
            }
        }
        budget.charge(budget.usedBytes()); // the payload of a call is a copy
    }

    /**
     * @throws HttpRejection if the body is not a single JSON-RPC message, or exceeds the budget
     */
    static JSONRPCMessage parse(byte[] body, DecodeBudget budget) {
        try {
            budget.reserveAhead(2L * body.length);
            String json = new String(body, UTF_8);
            chargeValues(json, budget);
            JSONRPCMessage message = McpSchema.deserializeJsonRpcMessage(MAPPER, json);
            if (McpSchema.JSONRPC_VERSION.equals(message.jsonrpc())) {
                return message;
            }
        } catch (DecodeLimitException e) {
            throw new HttpRejection(e.isTemporary() ? 503 : 413, String.valueOf(e.getMessage()));
        } catch (MismatchedInputException | RuntimeException e) {
            throw new HttpRejection(
                    400, "expected one JSON-RPC message, not a batch or other value");
        } catch (IOException e) {
            throw new HttpRejection(
                    400,
                    ErrorCodes.PARSE_ERROR,
                    "expected JSON with at most %d levels and %d tokens"
                            .formatted(MAX_DEPTH, MAX_TOKENS));
        }
        throw new HttpRejection(400, "expected JSON-RPC 2.0");
    }

    /** Returns the value if it is an object, or else an empty one. */
    static Map<?, ?> object(@Nullable Object value) {
        return value instanceof Map<?, ?> members ? members : Map.of();
    }

    /** Returns the value if it is an array, or else an empty one. */
    static List<?> list(@Nullable Object value) {
        return value instanceof List<?> items ? items : List.of();
    }

    /**
     * @throws McpError if the parameter is not a string
     */
    static String requireString(Map<?, ?> params, String name) {
        if (params.get(name) instanceof String value) {
            return value;
        }
        throw invalidParams("'" + name + "' must be a string");
    }

    static McpError invalidParams(String message) {
        return McpError.builder(ErrorCodes.INVALID_PARAMS).message(message).build();
    }

    /**
     * Writes a value on one line. Byte arrays become Base64.
     *
     * @throws DecodeLimitException if the JSON is too large
     */
    static byte[] write(Object value) {
        return write(value, new DecodeBudget());
    }

    /** Like {@link #write(Object)}, for a value that contains a payload. */
    static byte[] write(Object value, DecodeBudget budget) {
        return write(value, MAX_WRITTEN_BYTES, budget);
    }

    private static byte[] write(Object value, long maxBytes, DecodeBudget budget) {
        var buffer = new LimitedBuffer(maxBytes, budget);
        try {
            JACKSON.writeValue(buffer, value);
            return buffer.toByteArray();
        } catch (IOException e) {
            throw e.getCause() instanceof DecodeLimitException tooLarge
                    ? tooLarge
                    : new UncheckedIOException(e);
        }
    }

    private static final class LimitedBuffer extends ByteArrayOutputStream {
        private final DecodeBudget limit;
        private final DecodeBudget budget;

        LimitedBuffer(long maxBytes, DecodeBudget budget) {
            this.limit = new DecodeBudget(maxBytes);
            this.budget = budget;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            limit.charge(length);
            budget.charge(2L * length); // the buffer and its copy

            super.write(bytes, offset, length);
        }
    }

    /**
     * @throws DecodeLimitException if the JSON is too large
     */
    static String payloadText(Map<String, Object> payload, DecodeBudget budget) {
        return new String(write(payload, MAX_PAYLOAD_TEXT_BYTES, budget), UTF_8);
    }

    static String text(Object value) {
        return new String(write(value), UTF_8);
    }

    /** Shortens a description, and removes the unpaired surrogates that strict parsers refuse. */
    static String description(String text) {
        var result = new StringBuilder();
        text.codePoints()
                .limit(MAX_DESCRIPTION_LENGTH)
                .filter(c -> Character.getType(c) != Character.SURROGATE)
                .forEach(result::appendCodePoint);
        return result.toString();
    }
}
