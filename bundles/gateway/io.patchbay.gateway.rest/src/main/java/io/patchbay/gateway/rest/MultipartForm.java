package io.patchbay.gateway.rest;

import io.patchbay.wamp.format.DecodeBudget;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes {@code multipart/form-data} (RFC 7578). */
final class MultipartForm {
    static final String TYPE = "multipart/form-data";

    private static final int MAX_BOUNDARY_LENGTH = 70;
    private static final int MAX_HEADER_BYTES = 4096;
    private static final Pattern DISPOSITION = Pattern.compile("(?im)^content-disposition:.*$");

    private MultipartForm() {}

    /**
     * Returns the fields by name: files as binary, other parts as text, and repeated names as
     * lists.
     */
    static Map<String, Object> decode(String contentType, byte[] body, DecodeBudget budget) {
        String boundary =
                MediaType.parameter(contentType, "boundary")
                        .filter(text -> text.length() <= MAX_BOUNDARY_LENGTH)
                        .orElseThrow(MultipartForm::malformed);
        budget.charge(2L * body.length); // the searchable text and the parts
        String text = new String(body, StandardCharsets.ISO_8859_1);
        String delimiter = "\r\n--" + boundary;
        var fields = new LinkedHashMap<String, List<Object>>();
        int start =
                (text.startsWith("--" + boundary) ? -2 : find(text, delimiter, 0))
                        + delimiter.length();
        while (!text.startsWith("--", start)) {
            int content = find(text, "\r\n\r\n", start) + 4;
            int end = find(text, delimiter, content);
            if (content - start > MAX_HEADER_BYTES) {
                throw malformed();
            }
            Matcher disposition =
                    DISPOSITION.matcher(
                            new String(body, start, content - start, StandardCharsets.UTF_8));
            String header = disposition.find() ? disposition.group() : "";
            String name = MediaType.parameter(header, "name").orElseThrow(MultipartForm::malformed);
            budget.chargeEntry(name);
            byte[] part = Arrays.copyOfRange(body, content, end);
            fields.computeIfAbsent(name, key -> new ArrayList<>(1))
                    .add(
                            MediaType.parameter(header, "filename").isPresent()
                                    ? part
                                    : BodyCodec.decodeText(part, StandardCharsets.UTF_8));
            start = end + delimiter.length();
        }
        return RequestVariables.fields(fields);
    }

    private static int find(String text, String needle, int from) {
        int index = text.indexOf(needle, from);
        if (index < 0) {
            throw malformed();
        }
        return index;
    }

    private static GatewayException malformed() {
        return GatewayException.invalidData(400, "request body is not valid " + TYPE);
    }
}
