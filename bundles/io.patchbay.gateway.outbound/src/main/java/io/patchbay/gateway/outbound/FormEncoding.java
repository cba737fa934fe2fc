package io.patchbay.gateway.outbound;

import io.patchbay.support.http.PercentEncoding;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Encodes fields as a query string or form body. */
final class FormEncoding {
    private FormEncoding() {}

    /** Encodes the fields. A list yields one field per element; {@code null} is omitted. */
    static String encode(Map<String, ?> fields) {
        var query = new StringJoiner("&");
        for (Map.Entry<String, ?> field : fields.entrySet()) {
            String prefix = PercentEncoding.encode(field.getKey()) + "=";
            Stream<?> values =
                    field.getValue() instanceof List<?> list
                            ? list.stream()
                            : Stream.of(field.getValue());
            values.filter(Objects::nonNull)
                    .forEach(value -> query.add(prefix + PercentEncoding.encode(value.toString())));
        }
        return query.toString();
    }
}
