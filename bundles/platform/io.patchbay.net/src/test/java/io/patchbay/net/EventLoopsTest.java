package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class EventLoopsTest {
    @Test
    void defaultsToOneLoopPerProcessor() {
        var defaults = new EventLoops(Map.of());
        var three = new EventLoops(Map.of("io.threads", "3", "io.transport", "nio"));

        assertThat(defaults.count()).isEqualTo(Runtime.getRuntime().availableProcessors());
        assertThat(three.count()).isEqualTo(3);
        defaults.close();
        three.close();
    }

    @Test
    void returnsStableIndexedWrapperPerEventLoop() {
        var loops = new EventLoops(Map.of("io.threads", 2));
        EventLoop first = loops.workers().next();
        EventLoop second = loops.workers().next();

        assertThat(loops.loop(first)).isSameAs(loops.loop(first)).isNotSameAs(loops.loop(second));
        assertThat(loops.loop(first).index() + loops.loop(second).index()).isEqualTo(1);
        assertThatThrownBy(() -> loops.loop(new EmbeddedChannel().eventLoop()))
                .isInstanceOf(IllegalArgumentException.class);
        loops.close();
    }

    @Test
    void selectsLoopsRoundRobin() {
        var loops = new EventLoops(Map.of("io.threads", 2));

        assertThat(loops.next()).isNotSameAs(loops.next());
        loops.close();
    }

    @Test
    void runsScheduledTasksOnLoopUnlessCanceled() throws Exception {
        var loops = new EventLoops(Map.of("io.threads", 1));
        NettyLoop loop = loops.loop(loops.workers().next());
        var ran = new CompletableFuture<Boolean>();
        var never = new CompletableFuture<Boolean>();

        loop.schedule(() -> never.complete(true), Duration.ofMillis(50)).cancel();
        loop.schedule(() -> ran.complete(loop.inLoop()), Duration.ofMillis(100));

        assertThat(ran.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(never).isNotDone();
        assertThat(loop.inLoop()).isFalse();
        loops.close();
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatThrownBy(() -> new EventLoops(Map.of("io.threads", "many")))
                .hasMessageContaining("io.threads = many");
        assertThatThrownBy(() -> new EventLoops(Map.of("io.transport", "kqueue")))
                .hasMessageContaining("io.transport = kqueue");
    }

    @Test
    void keepsLoopsRunningAfterReconfiguration() {
        var loops = new EventLoops(Map.of("io.threads", 1));

        loops.modified(Map.of("io.threads", "many"));
        loops.modified(Map.of("io.threads", 2));

        assertThat(loops.count()).isEqualTo(1);
        assertThat(loops.workers().isShuttingDown()).isFalse();
        loops.close();
    }

    @Test
    void startsNoMoreLoopsThanTheHeapAllows() {
        assertThat(EventLoops.loopCount(16, 17)).isEqualTo(16);
        assertThat(EventLoops.loopCount(64, 17)).isEqualTo(17);
        assertThat(EventLoops.loopCount(0, 1)).isEqualTo(1);
    }
}
