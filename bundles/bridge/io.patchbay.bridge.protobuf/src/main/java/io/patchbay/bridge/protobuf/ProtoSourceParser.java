package io.patchbay.bridge.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts {@code .proto} source to an unlinked descriptor, because protobuf-java has no parser.
 * Wire parses the text, and protobuf-java resolves the type names later. Whatever does not affect
 * the conversion of messages is omitted.
 */
final class ProtoSourceParser {
    private static final Pattern MAP = Pattern.compile("map<\\s*(\\S+?)\\s*,\\s*(\\S+?)\\s*>");
    private static final Pattern SCALAR =
            Pattern.compile("double|float|bool|string|bytes|([su]?int|s?fixed)(32|64)");

    private static final Pattern GROUP =
            Pattern.compile(
                    "\\b(optional|required|repeated)\\s+group\\s+(\\w+)\\s*=\\s*(\\d+)\\s*(?:\\[[^\\[\\]]*]\\s*)?\\{");
    private static final String GROUP_MARKER = "patchbay_group";

    private final boolean isProto3;

    private ProtoSourceParser(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    /** Parses a file, or throws a runtime exception that gives the position of the error. */
    static FileDescriptorProto parse(String name, String source) {
        ProtoFileElement element = parseElements(Location.get(name), source);
        var parser = new ProtoSourceParser(element.getSyntax() == Syntax.PROTO_3);
        var file = FileDescriptorProto.newBuilder().setName(name);
        file.setSyntax(parser.isProto3 ? "proto3" : "proto2");
        file.setPackage(Objects.toString(element.getPackageName(), ""));
        file.addAllDependency(element.getImports()).addAllDependency(element.getWeakImports());
        for (String path : element.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(path);
        }
        parser.addTypes(element.getTypes(), file::addMessageType, file::addEnumType);
        return file.build();
    }

    /**
     * Wire accepts only fields within a group. If it fails, each group is therefore parsed as a
     * marked field and a message. That form is not valid everywhere, so it is not tried first.
     */
    private static ProtoFileElement parseElements(Location location, String source) {
        try {
            return ProtoParser.Companion.parse(location, source);
        } catch (IllegalStateException e) {
            String field = "$1 $2 $2 = $3 [" + GROUP_MARKER + " = true]; message $2 {";
            return ProtoParser.Companion.parse(location, GROUP.matcher(source).replaceAll(field));
        }
    }

    private void addTypes(
            List<TypeElement> types,
            Consumer<DescriptorProto> messages,
            Consumer<EnumDescriptorProto> enums) {
        for (TypeElement type : types) {
            if (type instanceof MessageElement message) {
                messages.accept(toMessage(message));
            } else if (type instanceof EnumElement element) {
                var proto = EnumDescriptorProto.newBuilder().setName(element.getName());
                element.getConstants()
                        .forEach(
                                it ->
                                        proto.addValueBuilder()
                                                .setName(it.getName())
                                                .setNumber(it.getTag()));
                enums.accept(proto.build());
            }
        }
    }

    private DescriptorProto toMessage(MessageElement element) {
        var message = DescriptorProto.newBuilder().setName(element.getName());
        // Declared types come first, because message indexes do not count generated map entries.
        addTypes(element.getNestedTypes(), message::addNestedType, message::addEnumType);
        flag(element.getOptions(), "map_entry")
                .ifPresent(value -> message.getOptionsBuilder().setMapEntry(value));
        for (OneOfElement oneOf : element.getOneOfs()) {
            int index = message.getOneofDeclCount();
            message.addOneofDeclBuilder().setName(oneOf.getName());
            oneOf.getFields().forEach(field -> addField(message, field).setOneofIndex(index));
            oneOf.getGroups().forEach(group -> addGroup(message, group).setOneofIndex(index));
        }
        element.getFields().forEach(field -> addField(message, field));
        element.getGroups().forEach(group -> addGroup(message, group));
        return message.build();
    }

    private FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message, FieldElement element) {
        String name = element.getName();
        Matcher map = MAP.matcher(element.getType());
        var field = addField(message, name, element.getTag(), element.getLabel());
        if (map.matches()) {
            var entry = message.addNestedTypeBuilder().setName(name + "__MapEntry");
            entry.getOptionsBuilder().setMapEntry(true);
            setType(addField(entry, "key", 1, null), map.group(1));
            setType(addField(entry, "value", 2, null), map.group(2));
            field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED).setTypeName(entry.getName());
        } else {
            setType(field, element.getType());
        }
        if (flag(element.getOptions(), GROUP_MARKER).isPresent()) {
            field.setName(name.toLowerCase(Locale.ROOT))
                    .setType(FieldDescriptorProto.Type.TYPE_GROUP);
        }
        if (isProto3 && element.getLabel() == Field.Label.OPTIONAL) {
            field.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
            message.addOneofDeclBuilder().setName("_" + name);
        }
        Optional.ofNullable(element.getJsonName()).ifPresent(field::setJsonName);
        flag(element.getOptions(), "packed")
                .ifPresent(value -> field.getOptionsBuilder().setPacked(value));
        return field;
    }

    private FieldDescriptorProto.Builder addGroup(
            DescriptorProto.Builder message, GroupElement group) {
        var type = message.addNestedTypeBuilder().setName(group.getName());
        group.getFields().forEach(field -> addField(type, field));
        String name = group.getName().toLowerCase(Locale.ROOT);
        return addField(message, name, group.getTag(), group.getLabel())
                .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setTypeName(group.getName());
    }

    private static FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message, String name, int number, Field.@Nullable Label label) {
        return message.addFieldBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(
                        switch (label) {
                            case REPEATED -> FieldDescriptorProto.Label.LABEL_REPEATED;
                            case REQUIRED -> FieldDescriptorProto.Label.LABEL_REQUIRED;
                            case null, default -> FieldDescriptorProto.Label.LABEL_OPTIONAL;
                        });
    }

    private static void setType(FieldDescriptorProto.Builder field, String type) {
        if (SCALAR.matcher(type).matches()) {
            field.setType(
                    FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)));
        } else {
            field.setTypeName(type);
        }
    }

    private static Optional<Boolean> flag(List<OptionElement> options, String name) {
        return options.stream()
                .filter(option -> option.getName().equals(name) && !option.isParenthesized())
                .map(option -> option.getValue().toString().equals("true"))
                .findFirst();
    }
}
