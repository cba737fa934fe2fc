package io.patchbay.support.spec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.TypeFactory;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.Json;
import io.patchbay.support.secret.SecretReferences;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Binds a document to a record with Jackson and reports errors through {@link ConfigReader}.
 * Thread-safe.
 *
 * <p>Keys are the component names in snake case. A scalar ({@code String}, {@code Uri}, {@code
 * Duration}, enum, integer or boolean) is required unless it has a {@link WhenAbsent} or is an
 * {@code Optional}. An absent list, map or record is read as an empty one. Constructors validate
 * with {@link #require}.
 */
public final class RecordBinder<T extends Record> {
    private static final Logger LOG = LoggerFactory.getLogger(RecordBinder.class);
    private static final PropertyNamingStrategies.SnakeCaseStrategy NAMING =
            new PropertyNamingStrategies.SnakeCaseStrategy();

    private final ObjectReader reader;

    /** Creates a binder. It has its own caches, so that it does not pin an uninstalled bundle. */
    public RecordBinder(Class<T> type) {
        reader =
                JsonMapper.builder()
                        .typeFactory(TypeFactory.createDefaultInstance())
                        .propertyNamingStrategy(NAMING)
                        .annotationIntrospector(new Introspector())
                        .build()
                        .readerFor(type);
    }

    /**
     * Binds the object at the reader's position.
     *
     * @throws ConfigException for the first invalid key or value
     */
    public T bind(ConfigReader source, UnknownKeyPolicy unknownKeys) {
        try {
            return reader.withHandler(new ProblemHandler(source, unknownKeys))
                    .readValue(Json.write(source.asMap()));
        } catch (JsonMappingException e) {
            throw translate(e, source, unknownKeys);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Rejects the value of a key unless it is valid. For the constructor of a bound record. */
    public static void require(boolean isValid, String key, String expected) {
        if (!isValid) {
            throw new ConstraintException(key, expected);
        }
    }

    private static ConfigException translate(
            JsonMappingException error, ConfigReader source, UnknownKeyPolicy unknownKeys) {
        ConfigReader parent = source;
        ConfigReader position = source;
        // A misspelled key also causes a missing value, so unknown keys are reported first.
        for (JsonMappingException.Reference step : error.getPath()) {
            checkKeys(position, step.getFrom(), unknownKeys);
            parent = position;
            position =
                    step.getFieldName() == null
                            ? parent.items("an array").get(step.getIndex())
                            : parent.get(step.getFieldName());
            if (position.value() == null && step.getFieldName() != null) {
                position = parent.getSection(step.getFieldName());
            }
        }
        if (error instanceof RecordComponentDeserializer.ScalarException scalar) {
            scalar.read.accept(parent);
        }
        if (error instanceof ValueInstantiationException failure
                && error.getCause() instanceof ConstraintException cause) {
            checkKeys(position, failure.getType().getRawClass(), unknownKeys);
            ConfigReader field = position.get(cause.key);
            return SecretReferences.isSensitive(cause.key)
                    ? field.invalidSecret(cause.expected)
                    : field.invalid(cause.expected);
        }
        if (error instanceof MismatchedInputException mismatch
                && mismatch.getTargetType() != null) {
            Class<?> type = mismatch.getTargetType();
            return position.invalid(
                    type == String.class
                            ? "a string"
                            : List.class.isAssignableFrom(type) ? "an array" : "an object");
        }
        return position.error("is invalid: " + error.getOriginalMessage());
    }

    private static void checkKeys(
            ConfigReader object, Object recordOrClass, UnknownKeyPolicy unknownKeys) {
        Class<?> type = classOf(recordOrClass);
        if (type.isRecord() && unknownKeys == UnknownKeyPolicy.REJECT) {
            var known = new ArrayList<>(ignoredKeys(type));
            Arrays.stream(type.getRecordComponents())
                    .forEach(component -> known.add(NAMING.translate(component.getName())));
            object.rejectUnknownKeys(known);
        }
    }

    private static Class<?> classOf(Object recordOrClass) {
        return recordOrClass instanceof Class<?> type ? type : recordOrClass.getClass();
    }

    private static List<String> ignoredKeys(Class<?> type) {
        IgnoredKeys ignored = type.getAnnotation(IgnoredKeys.class);
        return ignored == null ? List.of() : List.of(ignored.value());
    }

    private static final class ConstraintException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private final String key;
        private final String expected;

        ConstraintException(String key, String expected) {
            super(key + ": expected " + expected);
            this.key = key;
            this.expected = expected;
        }
    }

    private static final class Introspector extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable Object findDeserializer(Annotated member) {
            return member instanceof AnnotatedParameter
                    ? new RecordComponentDeserializer(new BeanProperty.Bogus())
                    : null;
        }
    }

    private static final class ProblemHandler extends DeserializationProblemHandler {
        private final ConfigReader source;
        private final UnknownKeyPolicy unknownKeys;

        ProblemHandler(ConfigReader source, UnknownKeyPolicy unknownKeys) {
            this.source = source;
            this.unknownKeys = unknownKeys;
        }

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser parser,
                JsonDeserializer<?> deserializer,
                Object recordOrClass,
                String key)
                throws IOException {
            if (unknownKeys == UnknownKeyPolicy.REJECT
                    && !ignoredKeys(classOf(recordOrClass)).contains(key)) {
                return false;
            }
            LOG.warn("{}: ignoring unsupported key '{}'", source.source(), key);
            parser.skipChildren();
            return true;
        }

        /** Stored specifications may have any value in a map of strings. */
        @Override
        public Object handleUnexpectedToken(
                DeserializationContext context,
                JavaType type,
                JsonToken token,
                JsonParser parser,
                String message)
                throws IOException {
            return unknownKeys == UnknownKeyPolicy.WARN && type.hasRawClass(String.class)
                    ? String.valueOf(context.readValue(parser, Object.class))
                    : NOT_HANDLED;
        }
    }
}
