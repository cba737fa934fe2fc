package io.patchbay.cluster.swim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.Member;
import io.scalecube.cluster.membership.MemberStatus;
import io.scalecube.cluster.transport.api.Message;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.Externalizable;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

class SwimCodecTest {
    /** Fails if an upgrade adds a message type, or changes how one is created. */
    @ParameterizedTest
    @ValueSource(classes = {ClusterImpl.class, Member.class, Message.class})
    void knowsAllMessageTypesOfLibrary(Class<?> anyClass) throws Exception {
        Path source = Path.of(anyClass.getProtectionDomain().getCodeSource().getLocation().toURI());
        // The build may already have embedded the library in the classes of this bundle.
        try (FileSystem jar =
                Files.isDirectory(source) ? null : FileSystems.newFileSystem(source)) {
            Path root = jar == null ? source : jar.getPath("/");
            for (String name : classNames(root)) {
                Class<?> type = Class.forName(name, false, anyClass.getClassLoader());
                if (Externalizable.class.isAssignableFrom(type)) {
                    assertThat(SwimCodec.TYPES).contains(type);
                    assertThat(type.getConstructor()).isNotNull();
                }
            }
        }
    }

    private static List<String> classNames(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("io/scalecube"))) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.replace(".class", "").replaceAll("[/\\\\]", "."))
                    .toList();
        }
    }

    @Test
    void preservesHeadersAndData() throws IOException {
        var member = new Member("id", "n1", "n1@host:1", "patchbay");
        for (Object data :
                List.of("text", new byte[] {1, 2}, new byte[0], member, MemberStatus.DEAD)) {
            Message sent = Message.withData(data).qualifier("q").correlationId(null).build();

            Message received = decode(SwimCodec.encode(sent));

            assertThat(received.headers()).isEqualTo(sent.headers());
            assertThat(received.<Object>data()).isEqualTo(data);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", // truncated
                "aced0005", // Java serialization
                "7fffffff", // too many headers
                "00000000fe", // invalid tag
                "00000000017fffffff", // huge array
                "00000000077fffffff", // huge gossip list
                "000000000a7fffffff", // huge membership table
                "000000000cff7fffffff", // huge metadata
                "000000000963" // unknown enum constant
            })
    void rejectsMalformedMessage(String hex) {
        assertThatIOException().isThrownBy(() -> decode(HexFormat.of().parseHex(hex)));
    }

    @Test
    void rejectsDeepNesting() {
        byte[] nested = HexFormat.of().parseHex("0000000002".repeat(100_000));

        assertThatIOException().isThrownBy(() -> decode(nested)).withMessageContaining("nested");
    }

    private static Message decode(byte[] data) throws IOException {
        return SwimCodec.decode(data, 0, data.length, skipped -> {}).orElseThrow();
    }
}
