package io.patchbay.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class BatchCommandTest {
    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @TempDir Path directory;

    @AfterEach
    void stopRelay() {
        group.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void continuesAfterFailedRunAndDrivesCallsAndEventsThroughRelay() throws Exception {
        Path out = directory.resolve("out.jsonl");
        String options =
                "\t--url=relay://127.0.0.1:"
                        + startRelay()
                        + "\t--rate=200\t--warmup=0\t--seconds=0.4\t--out="
                        + out;
        Path plan =
                Files.write(
                        directory.resolve("plan"),
                        Stream.of("rpc\t--pid=" + Integer.MAX_VALUE, "rpc", "pubsub")
                                .map(workload -> workload + options)
                                .toList());

        assertThat(new CommandLine(new BatchCommand()).execute(plan.toString())).isZero();

        List<String> lines = Files.readAllLines(out);
        assertThat(lines).hasSize(3);
        assertThat(lines.getFirst()).contains("failure", "not found");
        for (String line : lines.subList(1, 3)) {
            JsonNode result = new ObjectMapper().readTree(line);
            assertThat(result.path("max_us").asDouble()).as(line).isPositive();
            assertThat(result.get("errors").asInt()).as(line).isZero();
        }
    }

    private int startRelay() throws InterruptedException {
        RelayPeers peers = new RelayPeers();
        Channel listener =
                new ServerBootstrap()
                        .group(group)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline().addLast(new RelayHandler(peers));
                                    }
                                })
                        .bind("127.0.0.1", 0)
                        .sync()
                        .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }
}
