package io.patchbay.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The results of {@code compare.sh}, grouped by case and server in the order of their first run.
 *
 * @param environment the description of the machine and the software versions
 * @param excluded the number of measured runs that were not {@linkplain RunResult#isValid valid}
 */
record Comparison(RunResult environment, List<Case> cases, int excluded) {
    /** The CPU usage of unrelated processes, in cores, above which the machine counts as busy. */
    private static final double BUSY_CORES = 0.1;

    private static final String WARM_UP_ROUND = "0";

    /**
     * Groups the lines of a result file. The first line is the environment. The others are runs
     * with the tags {@code case}, {@code server}, {@code round} and {@code summary}.
     *
     * @throws IllegalArgumentException if there are no runs, or a server has no valid run in a case
     */
    static Comparison parse(List<String> lines) {
        if (lines.size() < 2) {
            throw new IllegalArgumentException("the file contains no runs");
        }
        Map<String, Map<String, List<RunResult>>> groups = new LinkedHashMap<>();
        int excluded = 0;
        for (String line : lines.subList(1, lines.size())) {
            RunResult run = RunResult.parse(line);
            List<RunResult> runs =
                    groups.computeIfAbsent(run.text("case"), name -> new LinkedHashMap<>())
                            .computeIfAbsent(run.text("server"), name -> new ArrayList<>());
            if (run.text("round").equals(WARM_UP_ROUND)) {
                continue;
            }
            if (run.isValid()) {
                runs.add(run);
            } else {
                excluded++;
            }
        }
        List<Case> cases =
                groups.entrySet().stream().map(e -> Case.of(e.getKey(), e.getValue())).toList();
        return new Comparison(RunResult.parse(lines.getFirst()), cases, excluded);
    }

    /** Returns the CPU usage of unrelated processes in all runs, in cores. */
    Series noise() {
        return Series.of(
                cases.stream()
                        .flatMap(c -> c.servers().stream())
                        .flatMap(server -> server.runs().stream())
                        .toList(),
                "other_cpu_util");
    }

    boolean wasMachineBusy() {
        return noise().median() > BUSY_CORES;
    }

    /** One workload and the results of each server. */
    record Case(String name, List<Server> servers) {
        private static Case of(String name, Map<String, List<RunResult>> runsByServer) {
            List<Server> servers = new ArrayList<>();
            runsByServer.forEach(
                    (server, runs) -> {
                        if (runs.isEmpty()) {
                            throw new IllegalArgumentException(
                                    "no valid run of " + server + " in case '" + name + "'");
                        }
                        servers.add(new Server(server, runs));
                    });
            return new Case(name, servers);
        }

        boolean hasFixedRate() {
            return firstRun().number("rate").isPresent();
        }

        boolean isInSummary() {
            return firstRun().text("summary").equals("yes");
        }

        private RunResult firstRun() {
            return servers.getFirst().runs().getFirst();
        }
    }

    /** The valid runs of one server in one case. There is at least one. */
    record Server(String name, List<RunResult> runs) {
        Series series(Metric metric) {
            return Series.of(runs, metric.field(runs.getFirst()));
        }
    }
}
