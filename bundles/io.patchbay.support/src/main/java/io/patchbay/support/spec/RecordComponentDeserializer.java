package io.patchbay.support.spec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Units;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.LetterCase;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Deserializes a record component: applies its default and parses scalars with {@link
 * ConfigReader}.
 */
final class RecordComponentDeserializer extends JsonDeserializer<Object>
        implements ContextualDeserializer {
    private final BeanProperty property;

    /**
     * Thrown for an invalid scalar. Applying {@code read} to the source document yields an error
     * that includes the key path.
     */
    static final class ScalarException extends JsonMappingException {
        private static final long serialVersionUID = 1;

        final transient Consumer<ConfigReader> read;

        ScalarException(JsonParser parser, Consumer<ConfigReader> read, ConfigException cause) {
            super(parser, "invalid value for a scalar record component", cause);
            this.read = read;
        }
    }

    RecordComponentDeserializer(BeanProperty property) {
        this.property = property;
    }

    @Override
    public JsonDeserializer<?> createContextual(
            DeserializationContext context, BeanProperty component) {
        return new RecordComponentDeserializer(component);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
            throws IOException {
        return convert(context.readTree(parser), property.getType(), context);
    }

    @Override
    public Object getNullValue(DeserializationContext context) throws JsonMappingException {
        try {
            return convert(context.getNodeFactory().nullNode(), property.getType(), context);
        } catch (IOException e) {
            throw e instanceof JsonMappingException invalid
                    ? invalid
                    : JsonMappingException.fromUnexpectedIOE(e);
        }
    }

    private Object convert(JsonNode node, JavaType type, DeserializationContext context)
            throws IOException {
        if (type.hasRawClass(Optional.class)) {
            JavaType content = type.containedType(0);
            return node.isNull() || (content.isRecordType() && node.isObject() && node.isEmpty())
                    ? Optional.empty()
                    : Optional.of(convert(node, content, context));
        }
        if (type.isContainerType()
                && type.getContentType().isRecordType()
                && node.valueStream().anyMatch(JsonNode::isNull)) {
            throw JsonMappingException.from(context, "null items are not allowed");
        }
        if (type.isRecordType() || type.isContainerType() || type.isJavaLangObject()) {
            JsonNode empty =
                    type.isCollectionLikeType()
                            ? context.getNodeFactory().arrayNode()
                            : context.getNodeFactory().objectNode();
            return context.readTreeAsValue(node.isNull() ? empty : node, type);
        }
        WhenAbsent defaults = property.getAnnotation(WhenAbsent.class);
        boolean isAbsent =
                node.isNull() || (!type.hasRawClass(String.class) && "".equals(node.textValue()));
        Object value =
                isAbsent && defaults != null
                        ? defaults.value()
                        : context.readTreeAsValue(node, Object.class);
        try {
            return readScalar(
                    ConfigReader.of("", Collections.singletonMap(property.getName(), value)),
                    type.getRawClass());
        } catch (ConfigException e) {
            throw new ScalarException(
                    context.getParser(), parent -> readScalar(parent, type.getRawClass()), e);
        }
    }

    private Object readScalar(ConfigReader parent, Class<?> type) {
        String key = property.getName();
        WhenAbsent range = property.getAnnotation(WhenAbsent.class);
        long min = range == null ? 0 : range.min();
        long max = range == null ? Integer.MAX_VALUE : range.max();
        if (type == int.class || type == Integer.class) {
            return Math.toIntExact(parent.getLong(key, min, max));
        }
        if (type == long.class) {
            return parent.getLong(key, min, max);
        }
        if (type == boolean.class) {
            return parent.getBoolean(key);
        }
        String text = parent.getString(key);
        if (type == Duration.class) {
            return Units.parseDuration(text)
                    .orElseThrow(
                            () ->
                                    parent.invalid(
                                            key,
                                            "a duration such as 500ms or 10s (an integer with ms, s, m, h or d)"));
        }
        if (type.isEnum()) {
            List<String> names =
                    Arrays.stream(type.getEnumConstants())
                            .map(constant -> ((Enum<?>) constant).name().toLowerCase(Locale.ROOT))
                            .toList();
            int index = names.indexOf(LetterCase.lower(text));
            if (index < 0) {
                throw parent.invalid(key, "one of " + String.join(", ", names));
            }
            return type.getEnumConstants()[index];
        }
        return type == Uri.class ? Uri.of(text) : text;
    }
}
