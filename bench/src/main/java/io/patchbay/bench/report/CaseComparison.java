package io.patchbay.bench.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The runs of one benchmark case for sides {@code a} and {@code b}, with its expectations. */
record CaseComparison(
        String name, List<RunResult> a, List<RunResult> b, List<Expectation> expectations) {
    private static final String ROUND = "round";

    /**
     * Groups runs by their {@code case} and {@code side} tags. Skips failed runs and the warm-up
     * round 0.
     */
    static List<CaseComparison> of(List<RunResult> runs) {
        Map<String, List<RunResult>> byCase =
                runs.stream()
                        .filter(run -> !run.failed() && !run.text(ROUND).equals("0"))
                        .collect(
                                Collectors.groupingBy(
                                        run -> run.text("case"),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byCase.entrySet().stream().map(e -> of(e.getKey(), e.getValue())).toList();
    }

    private static CaseComparison of(String name, List<RunResult> runs) {
        List<Expectation> expectations = new ArrayList<>();
        for (String text : runs.getFirst().text("expect").split(",", -1)) {
            expectations.add(Expectation.parse(text));
        }
        return new CaseComparison(name, side("a", runs), side("b", runs), expectations);
    }

    private static List<RunResult> side(String side, List<RunResult> runs) {
        return runs.stream()
                .filter(run -> run.text("side").equals(side))
                .sorted(Comparator.comparingInt(run -> Integer.parseInt(run.text(ROUND))))
                .toList();
    }

    boolean hasBothSides() {
        return !a.isEmpty() && !b.isEmpty();
    }

    /** Returns the median of a metric for side b divided by that for side a. */
    double ratio(String metric) {
        return Series.of(b, metric).median() / Series.of(a, metric).median();
    }

    /** Returns the ratio of b to a for each round. */
    Series ratios(String metric) {
        Map<String, Double> baselineByRound = new HashMap<>();
        a.forEach(run -> baselineByRound.put(run.text(ROUND), number(run, metric)));
        return Series.of(
                b.stream()
                        .map(
                                run ->
                                        number(run, metric)
                                                / baselineByRound.getOrDefault(
                                                        run.text(ROUND), Double.NaN))
                        .filter(Double::isFinite)
                        .toList());
    }

    private static double number(RunResult run, String metric) {
        return run.number(metric).orElse(Double.NaN);
    }
}
