package io.patchbay.itests.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.TSFBuilder;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** JSON and CBOR with Jackson's streaming API. */
final class JacksonCodec implements Codec {
    static final Codec JSON = new JacksonCodec(JsonFactory.builder());

    /** Lenient, because fuzzed keys can contain unpaired surrogates. */
    static final Codec CBOR =
            new JacksonCodec(
                    CBORFactory.builder().enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING));

    private final JsonFactory factory;

    /** Lifts Jackson's limits, because tests exceed those of the router on purpose. */
    private JacksonCodec(TSFBuilder<?, ?> builder) {
        int unlimited = Integer.MAX_VALUE;
        builder.streamWriteConstraints(
                StreamWriteConstraints.builder().maxNestingDepth(unlimited).build());
        builder.streamReadConstraints(
                StreamReadConstraints.builder()
                        .maxNestingDepth(unlimited)
                        .maxNameLength(unlimited)
                        .build());
        factory = builder.disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW).build();
    }

    @Override
    public byte[] write(Object value) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = factory.createGenerator(bytes)) {
            write(out, value);
        }
        return bytes.toByteArray();
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        switch (value) {
            case null -> out.writeNull();
            case Boolean flag -> out.writeBoolean(flag);
            case Double number -> out.writeNumber(number);
            case Number number -> out.writeNumber(number.longValue());
            case byte[] bytes when out.canWriteBinaryNatively() -> out.writeBinary(bytes);
            case byte[] bytes -> write(out, "\0" + Base64.getEncoder().encodeToString(bytes));
            case List<?> list -> {
                out.writeStartArray(list, list.size());
                for (Object item : list) {
                    write(out, item);
                }
                out.writeEndArray();
            }
            case Map<?, ?> map -> {
                out.writeStartObject(map, map.size());
                for (var entry : map.entrySet()) {
                    out.writeFieldName(String.valueOf(entry.getKey()));
                    write(out, entry.getValue());
                }
                out.writeEndObject();
            }
            default -> {
                byte[] text = value.toString().getBytes(UTF_8);
                out.writeUTF8String(text, 0, text.length);
            }
        }
    }

    @Override
    public Object read(byte[] bytes) throws IOException {
        try (JsonParser in = factory.createParser(bytes)) {
            in.nextToken();
            Object value = read(in);
            if (in.nextToken() != null) {
                throw new JsonParseException(in, "More than one value");
            }
            return value;
        }
    }

    private static Object read(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_NUMBER_INT -> in.getNumberValue().longValue();
            case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
            case VALUE_STRING -> in.getText();
            case VALUE_EMBEDDED_OBJECT -> in.getEmbeddedObject();
            case START_ARRAY -> {
                var list = new ArrayList<Object>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    list.add(read(in));
                }
                yield list;
            }
            case START_OBJECT -> {
                var map = new LinkedHashMap<String, Object>();
                for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
                    in.nextToken();
                    map.put(key, read(in));
                }
                yield map;
            }
            case null, default -> throw new JsonParseException(in, "Expected a value");
        };
    }
}
