package io.patchbay.contracts;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.contract.PayloadSchema;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Exports a catalog as an AsyncAPI 3.0 document, from the perspective of a client. Each procedure
 * and topic is a channel, and each payload an object of {@code args} and {@code kwargs}. Not
 * thread-safe.
 */
final class AsyncApiExport {
    private static final String MESSAGES = "messages";

    private final RealmCatalog catalog;
    private final Draft7Converter converter = new Draft7Converter("#/components/schemas/");
    private final UniqueNames uniqueNames = new UniqueNames();
    private final Map<String, Object> channels = new LinkedHashMap<>();
    private final Map<String, Object> operations = new LinkedHashMap<>();
    private final Map<String, Object> errorMessages = new LinkedHashMap<>();
    private final Map<Uri, String> errorNames = new HashMap<>();

    private AsyncApiExport(RealmCatalog catalog) {
        this.catalog = catalog;
    }

    static Map<String, Object> of(Uri realm, RealmCatalog catalog) {
        return new AsyncApiExport(catalog).export(realm);
    }

    private Map<String, Object> export(Uri realm) {
        catalog.contracts(Kind.PROCEDURE).forEach(this::addProcedure);
        catalog.contracts(Kind.TOPIC).forEach(this::addTopic);
        catalog.contracts(Kind.ERROR).forEach(error -> errorName(error.uri()));
        var document = new LinkedHashMap<String, Object>();
        document.put("asyncapi", "3.0.0");
        document.put("info", Map.of("title", realm.toString(), "version", version()));
        document.put("defaultContentType", "application/json");
        document.put("channels", channels);
        document.put("operations", operations);
        document.put(
                "components", Map.of(MESSAGES, errorMessages, "schemas", converter.definitions()));
        return document;
    }

    /** Returns the versions of the realm's documents. */
    private String version() {
        String versions =
                catalog.documents().stream()
                        .map(document -> document.json().get("version"))
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .distinct()
                        .collect(Collectors.joining(", "));
        return versions.isEmpty() ? "0" : versions;
    }

    private void addProcedure(Contract contract) {
        var replies = new LinkedHashMap<String, Object>();
        replies.put("result", message(contract.result()));
        for (Uri error : contract.errors()) {
            String name = errorName(error);
            replies.put(name, reference("#/components/messages/" + name));
        }
        var messages = new LinkedHashMap<String, Object>();
        messages.put("call", message(contract.arguments()));
        messages.putAll(replies);
        String channel = addChannel(contract, messages);
        Map<String, Object> operation = operation("send", channel, "call");
        operation.put("reply", usage(channel, replies.keySet()));
        operations.put("call." + channel, operation);
    }

    private void addTopic(Contract contract) {
        String channel = addChannel(contract, Map.of("event", message(contract.arguments())));
        operations.put("publish." + channel, operation("send", channel, "event"));
        operations.put("subscribe." + channel, operation("receive", channel, "event"));
    }

    private String errorName(Uri uri) {
        return errorNames.computeIfAbsent(uri, this::addError);
    }

    private String addError(Uri uri) {
        CatalogEntry entry = catalog.find(Kind.ERROR, uri);
        Map<String, Object> message =
                message(entry == null ? PayloadSchema.ANY : entry.contract().arguments());
        message.put("name", uri.toString());
        if (entry != null) {
            addDescription(message, entry.contract());
        }
        String name = uniqueNames.next("error." + uri);
        errorMessages.put(name, message);
        return name;
    }

    private String addChannel(Contract contract, Map<String, Object> messages) {
        var parameters = new LinkedHashMap<String, Object>();
        var channel = new LinkedHashMap<String, Object>();
        String address = address(contract, parameters);
        if (address != null) {
            channel.put("address", address);
        }
        addDescription(channel, contract);
        if (!parameters.isEmpty()) {
            channel.put("parameters", parameters);
        }
        channel.put(MESSAGES, messages);
        channel.put("x-wamp-kind", contract.kind().wireName());
        channel.put("x-wamp-uri", contract.uri().toString());
        channel.put("x-wamp-match", contract.match().wireName());
        String name = uniqueNames.next(contract.uri().toString());
        channels.put(name, channel);
        return name;
    }

    /**
     * Returns the URI with a parameter for each variable part, or {@code null} if it has characters
     * that an address cannot have.
     */
    private static @Nullable String address(Contract contract, Map<String, Object> parameters) {
        String uri = contract.uri().toString();
        if (uri.chars().anyMatch(c -> c == '{' || c == '}' || c == '?')) {
            return null;
        }
        if (contract.match() == MatchPolicy.PREFIX) {
            parameters.put("suffix", Map.of("description", "The rest of the URI."));
            return uri + "{suffix}";
        }
        var address = new StringJoiner(".");
        for (String component : uri.split("\\.", -1)) {
            if (component.isEmpty()) {
                String name = "component" + (parameters.size() + 1);
                parameters.put(name, Map.of("description", "Any URI component."));
                address.add("{" + name + "}");
            } else {
                address.add(component);
            }
        }
        return address.toString();
    }

    private static void addDescription(Map<String, Object> object, Contract contract) {
        if (!contract.description().isEmpty()) {
            object.put("description", contract.description());
        }
    }

    private Map<String, Object> message(PayloadSchema payload) {
        var parts = new LinkedHashMap<String, Object>();
        parts.put("args", converter.convertArgs(payload));
        parts.put("kwargs", converter.convertKwargs(payload));
        return new LinkedHashMap<>(
                Map.of("payload", Map.of("type", "object", "properties", parts)));
    }

    private static Map<String, Object> operation(String action, String channel, String message) {
        var operation = new LinkedHashMap<String, Object>(Map.of("action", action));
        operation.putAll(usage(channel, List.of(message)));
        return operation;
    }

    private static Map<String, Object> usage(String channel, Collection<String> messages) {
        String location = "#/channels/" + channel;
        return Map.of(
                "channel",
                reference(location),
                MESSAGES,
                messages.stream().map(name -> reference(location + "/messages/" + name)).toList());
    }

    private static Map<String, String> reference(String target) {
        return Map.of(Schemas.REF, target);
    }
}
