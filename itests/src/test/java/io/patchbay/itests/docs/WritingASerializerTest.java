package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.testkit.SerializerContract;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/**
 * Follows {@code docs/writing-a-serializer.md}: copies a serializer under a new name and compiles
 * it with the page's examples.
 */
class WritingASerializerTest {
    private static final Path ROOT = Path.of("..");
    private static final Path PAGE = ROOT.resolve("distribution/docs/writing-a-serializer.md");
    private static final Path TEMPLATE_SOURCES =
            ROOT.resolve(
                    "bundles/io.patchbay.serializer.msgpack/src/main/java/io/patchbay/serializer/msgpack");
    private static final String PACKAGE = "io.patchbay.serializer.smile";
    private static final String SOURCE_HEADER =
            """
            package io.patchbay.serializer.smile;
            import io.patchbay.api.serializer.Serializer;
            import io.patchbay.testkit.SerializerContract;
            import io.patchbay.wamp.codec.*;
            import io.patchbay.wamp.format.*;
            """;

    @TempDir private Path folder;

    @Test
    void exampleCompilesAndRoundTripsMessage() throws Exception {
        for (String name :
                List.of("MsgPack", "MsgPackValidator", "MsgPackReader", "MsgPackWriter")) {
            String source = Files.readString(TEMPLATE_SOURCES.resolve(name + ".java"));
            write(
                    name.replace("MsgPack", "Smile"),
                    source.replace("MsgPack", "Smile").replace(".msgpack", ".smile"));
        }
        write(
                "Component",
                "package " + PACKAGE + "; @interface Component { boolean immediate(); }");
        List<String> examples = examples();
        write("SmileSerializer", SOURCE_HEADER + examples.get(0));
        write("SmileSerializerTest", SOURCE_HEADER + examples.get(1));
        compile();

        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            var serializer = (Serializer) instantiate(loader, "SmileSerializer");

            assertThat(serializer.subprotocol()).isEqualTo("wamp.2.smile");
            assertThat(roundTrip(serializer)).containsExactly("text", 1L, List.of(true));
            assertThat(instantiate(loader, "SmileSerializerTest"))
                    .isInstanceOf(SerializerContract.class);
        }
    }

    private static List<String> examples() throws IOException {
        return Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private void write(String type, String source) throws IOException {
        Files.writeString(folder.resolve(type + ".java"), source);
    }

    private void compile() throws IOException {
        try (Stream<Path> sources = Files.list(folder)) {
            Stream<String> options =
                    Stream.of(
                            "-proc:none",
                            "-d",
                            folder.toString(),
                            "-classpath",
                            System.getProperty("java.class.path"));
            String[] arguments =
                    Stream.concat(options, sources.map(Path::toString)).toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .as("compiler exit code; see the errors above")
                    .isZero();
        }
    }

    private static Object instantiate(ClassLoader loader, String type) throws Exception {
        Constructor<?> constructor =
                loader.loadClass(PACKAGE + "." + type).getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }

    private static List<Object> roundTrip(Serializer serializer) {
        MessageCodec codec = new CodecCache().of(serializer);
        var payload = Payload.of("text", 1L, List.of(true));
        codec.encode(new Message.Yield(7, Dict.EMPTY, payload));
        byte[] bytes = codec.toBytes();
        var decoded = (Message.Yield) codec.decode(bytes, 0, bytes.length);
        return decoded.payload().args();
    }
}
