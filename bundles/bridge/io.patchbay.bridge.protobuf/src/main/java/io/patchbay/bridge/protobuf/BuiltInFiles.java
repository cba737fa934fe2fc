package io.patchbay.bridge.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files that schemas import without a reference, because registries have them built in. */
final class BuiltInFiles {
    private static final Map<String, FileDescriptor> FILES =
            Stream.of(
                            AnyProto.getDescriptor(),
                            ApiProto.getDescriptor(),
                            DescriptorProtos.getDescriptor(),
                            DurationProto.getDescriptor(),
                            EmptyProto.getDescriptor(),
                            FieldMaskProto.getDescriptor(),
                            SourceContextProto.getDescriptor(),
                            StructProto.getDescriptor(),
                            TimestampProto.getDescriptor(),
                            TypeProto.getDescriptor(),
                            WrappersProto.getDescriptor(),
                            // The types that Kafka Connect uses for its logical types.
                            define("confluent/meta.proto", ""),
                            define(
                                    "confluent/type/decimal.proto",
                                    """
                                    package confluent.type;
                                    message Decimal {
                                      bytes value = 1; uint32 precision = 2; int32 scale = 3;
                                    }"""),
                            define(
                                    "google/type/date.proto",
                                    """
                                    package google.type;
                                    message Date {
                                      int32 year = 1; int32 month = 2; int32 day = 3;
                                    }"""),
                            define(
                                    "google/type/timeofday.proto",
                                    """
                                    package google.type;
                                    message TimeOfDay {
                                      int32 hours = 1; int32 minutes = 2;
                                      int32 seconds = 3; int32 nanos = 4;
                                    }"""))
                    .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

    private BuiltInFiles() {}

    static boolean contains(String path) {
        return FILES.containsKey(path);
    }

    static @Nullable FileDescriptor get(String path) {
        return FILES.get(path);
    }

    static Collection<FileDescriptor> all() {
        return FILES.values();
    }

    private static FileDescriptor define(String path, String source) {
        try {
            return FileDescriptor.buildFrom(
                    ProtoSourceParser.parse(path, "syntax = \"proto3\";" + source),
                    new FileDescriptor[0]);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }
}
