package io.patchbay.support.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicMapperTest {
    @ParameterizedTest
    @CsvSource({
        "sensors/kitchen/temperature, sensors.kitchen.temperature",
        "a.b/c, a%2Eb.c",
        "/a//b/, %.a.%.b.%",
        "my home/x, my%20home.x",
        "100%/x, 100%.x",
        "a%2Eb, a%252Eb",
        "a%2Fb, a/b",
        "$SYS/uptime, $SYS.uptime",
        "%, %25"
    })
    void mapsBetweenTopicAndUri(String topic, String uri) {
        assertThat(TopicMapper.toUri(topic)).isEqualTo(Uri.of(uri));
        assertThat(TopicMapper.toTopic(Uri.of(uri))).isEqualTo(topic);
    }

    @Property(seed = "1")
    void roundTripsEveryTopic(@ForAll("topics") String topic) {
        Uri uri = TopicMapper.toUri(topic);

        assertThat(uri.isValid(UriRule.LOOSE)).as(uri.toString()).isTrue();
        assertThat(TopicMapper.toTopic(uri)).isEqualTo(topic);
    }

    @Property(seed = "1")
    void roundTripsEveryUri(@ForAll("uris") String text) {
        String topic = TopicMapper.toTopic(Uri.of(text));

        assertThat(topic).doesNotContain("+", "#", "\0", "\1");
        assertThat(TopicMapper.toUri(topic)).isEqualTo(Uri.of(text));
    }

    @Provide
    Arbitrary<String> topics() {
        return Arbitraries.frequencyOf(
                Tuple.of(4, stringsOf("%25E20F./ BA\u00a0C\u2003x")),
                Tuple.of(
                        1,
                        Arbitraries.strings()
                                .excludeChars('+', '#', '\0')
                                .ofMinLength(1)
                                .filter(
                                        text ->
                                                text.chars()
                                                        .noneMatch(TopicMapperTest::isForbidden))));
    }

    @Provide
    Arbitrary<String> uris() {
        return stringsOf("%25E20F./+\0\1BAC9x").filter(text -> Uri.of(text).isValid(UriRule.LOOSE));
    }

    private static Arbitrary<String> stringsOf(String characters) {
        return Arbitraries.strings()
                .withChars(characters.toCharArray())
                .ofMinLength(1)
                .ofMaxLength(12);
    }

    private static boolean isForbidden(int character) {
        return Character.isSurrogate((char) character) || Character.isISOControl(character);
    }
}
