package io.patchbay.bench.micro;

import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Runs JMH with the given command-line arguments. */
@Command(
        name = "micro",
        description =
                "Runs the microbenchmarks. Accepts JMH options, for example: micro"
                        + " Routing -prof gc -f 1. Use -l to list the benchmarks.")
public final class MicroCommand implements Callable<Integer> {
    @Unmatched private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        org.openjdk.jmh.Main.main(arguments.toArray(String[]::new));
        return 0;
    }
}
