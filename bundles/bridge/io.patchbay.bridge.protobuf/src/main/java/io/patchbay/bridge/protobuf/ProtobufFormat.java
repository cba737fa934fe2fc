package io.patchbay.bridge.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;

import io.patchbay.bridge.schema.InvalidSchemaException;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaFormat;
import io.patchbay.bridge.schema.SchemaSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads and compiles Protobuf schemas. The text of a schema is either {@code .proto} source or a
 * {@code FileDescriptorProto} in Base64; registries return both forms.
 *
 * @param message the full name of the message type, or empty for the first one of the schema
 * @param importPath the root directory of imports, or empty for the directory of the schema file
 */
record ProtobufFormat(Optional<String> message, Optional<Path> importPath, ScalarMapping scalars)
        implements SchemaFormat {
    @Override
    public String registryType() {
        return "PROTOBUF";
    }

    @Override
    public String contentType() {
        return "application/x-protobuf";
    }

    @Override
    public SchemaSource read(Path file) throws IOException {
        if (!file.toString().endsWith(".proto")) {
            return readDescriptorSet(file);
        }
        Path root = importPath.orElse(file.resolveSibling(""));
        return readSource("", file, root, new HashMap<>());
    }

    private static SchemaSource readSource(
            String name, Path file, Path root, Map<String, Optional<SchemaSource>> visited)
            throws IOException {
        String text = Files.readString(file);
        List<String> imports;
        try {
            imports = ProtoSourceParser.parse(file.toString(), text).getDependencyList();
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
        var references = new ArrayList<SchemaSource>();
        for (String path : imports) {
            if (BuiltInFiles.contains(path)) {
                continue;
            }
            if (visited.putIfAbsent(path, Optional.empty()) == null) {
                visited.put(path, Optional.of(readSource(path, root.resolve(path), root, visited)));
            }
            references.add(
                    visited.getOrDefault(path, Optional.empty())
                            .orElseThrow(() -> new IOException("circular import of " + path)));
        }
        return new SchemaSource(name, text, references);
    }

    /** Reads the output of {@code protoc --include_imports -o}, which lists imports first. */
    private static SchemaSource readDescriptorSet(Path file) throws IOException {
        var sources = new LinkedHashMap<String, SchemaSource>();
        for (FileDescriptorProto proto :
                FileDescriptorSet.parseFrom(Files.readAllBytes(file)).getFileList()) {
            List<SchemaSource> references =
                    proto.getDependencyList().stream()
                            .filter(path -> !BuiltInFiles.contains(path))
                            .flatMap(path -> Stream.ofNullable(sources.get(path)))
                            .toList();
            String text = Base64.getEncoder().encodeToString(proto.toByteArray());
            sources.put(proto.getName(), new SchemaSource(proto.getName(), text, references));
        }
        if (sources.isEmpty()) {
            throw new IOException("the descriptor set is empty");
        }
        return sources.lastEntry().getValue();
    }

    @Override
    public Codec compile(SchemaSource schema, boolean isFramed) throws InvalidSchemaException {
        var files = new LinkedHashMap<String, FileDescriptor>();
        try {
            for (SchemaSource source : schema.inDependencyOrder()) {
                files.put(source.name(), link(parse(source), files));
            }
        } catch (IOException | DescriptorValidationException | RuntimeException e) {
            throw new InvalidSchemaException("invalid Protobuf schema: " + e.getMessage());
        }
        FileDescriptor root = files.lastEntry().getValue();
        var types = new HashMap<String, Descriptor>();
        Stream.concat(BuiltInFiles.all().stream(), files.values().stream())
                .forEach(file -> index(file.getMessageTypes(), types));
        Descriptor type =
                message.isPresent()
                        ? types.get(message.get())
                        : root.getMessageTypes().stream().findFirst().orElse(null);
        if (type == null || (isFramed && !type.getFile().equals(root))) {
            throw new InvalidSchemaException(
                    "the schema does not define the message " + message.orElse("type"));
        }
        return new ProtobufCodec(type, types, scalars, isFramed);
    }

    private static FileDescriptorProto parse(SchemaSource source) throws IOException {
        String text = source.text().strip();
        FileDescriptorProto proto =
                text.matches("[A-Za-z0-9+/]+=*")
                        ? FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text))
                        : ProtoSourceParser.parse(source.name(), source.text());
        return proto.toBuilder().setName(source.name()).build();
    }

    /** Links a file. An import may be absent if no field needs it, such as one for options. */
    private static FileDescriptor link(FileDescriptorProto proto, Map<String, FileDescriptor> files)
            throws DescriptorValidationException {
        var linked = proto.toBuilder().clearDependency().clearPublicDependency();
        linked.clearWeakDependency().clearService().clearExtension();
        var dependencies = new ArrayList<FileDescriptor>();
        for (int i = 0; i < proto.getDependencyCount(); i++) {
            String path = proto.getDependency(i);
            FileDescriptor file =
                    files.containsKey(path) ? files.get(path) : BuiltInFiles.get(path);
            if (file != null) {
                if (proto.getPublicDependencyList().contains(i)) {
                    linked.addPublicDependency(dependencies.size());
                }
                linked.addDependency(path);
                dependencies.add(file);
            }
        }
        return FileDescriptor.buildFrom(
                linked.build(), dependencies.toArray(FileDescriptor[]::new));
    }

    private static void index(List<Descriptor> messages, Map<String, Descriptor> types) {
        for (Descriptor type : messages) {
            types.put(type.getFullName(), type);
            index(type.getNestedTypes(), types);
        }
    }
}
