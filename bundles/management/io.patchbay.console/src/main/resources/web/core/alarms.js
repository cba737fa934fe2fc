// The alarms: the problems that a node reports, and thresholds on its metrics.

import { duration, plural } from './format.js';

/** How long an alarm stays active after its counter last grew. */
const HOLD_S = 300;

const isPositive = (value) => value > 0;
const isNearLimit = (value, limit) => value > 0.8 * limit;

/** The page on which to inspect a problem, by kind. */
const PROBLEM_PAGES = {
  api_failed: 'apis',
  upstream_failing: 'apis',
  authorizer_missing: 'bundles',
  interceptor_missing: 'bundles',
  bridge_link_down: 'bridges',
  bridge_mapping_blocked: 'bridges',
  bridge_mapping_degraded: 'bridges',
  bridge_mapping_paused: 'bridges',
  bridge_dead_letters_filling: 'bridges',
  relay_down: 'relays',
  relay_rejected: 'relays',
  bundle_failed: 'bundles',
  bundles_differ: 'bundles',
  storage_missing: 'bundles',
  data_incomplete: 'cluster',
  node_leaving: 'cluster',
  node_unreachable: 'cluster',
  restart_required: 'bundles',
};

/** Each sample that passes the test raises one alarm. The test also gets the value of the limit metric. */
const GAUGE_RULES = [
  { metric: 'patchbay_cluster_isolated', test: isPositive, level: 'danger', page: 'cluster',
    text: () => 'The node reaches too few nodes and serves no clients.' },
  { metric: 'patchbay_cluster_link_indirect', test: isPositive, page: 'cluster',
    text: ({ node }) => `Node ${node} is reachable only through another node.` },
  { metric: 'patchbay_cluster_clock_skew_seconds', test: (value) => Math.abs(value) > 5, page: 'cluster',
    text: ({ node }, value) => `The clock of node ${node} differs by ${duration(Math.abs(value))}.` },
  { metric: 'patchbay_memory_bytes', limit: 'patchbay_memory_limit_bytes', test: isNearLimit, level: 'danger',
    text: () => 'More than 80% of the memory budget is in use.' },
  { metric: 'process_open_fds', limit: 'process_max_fds', test: isNearLimit, level: 'danger',
    text: () => 'More than 80% of the file descriptors are in use.' },
  { metric: 'patchbay_bridge_oldest_event_age_seconds', test: (value) => value > 60, page: 'bridges',
    text: ({ mapping }, value) => `Mapping ${mapping} is ${duration(value)} behind.` },
  { metric: 'patchbay_bridge_dead_letters', test: isPositive, page: 'bridges',
    text: ({ mapping }, value) => `Mapping ${mapping} has ${plural(value, 'dead letter')}.` },
];

const COUNTER_RULES = {
  patchbay_slow_consumer_disconnects_total: 'Slow consumers were disconnected.',
  patchbay_events_dropped_total: 'Events for slow subscribers were dropped.',
  patchbay_cluster_events_dropped_total: 'Events for other nodes were dropped.',
  patchbay_bridge_dropped_total: 'A bridge dropped events.',
  patchbay_logins_throttled_total: 'Logins were throttled after repeated failures.',
  patchbay_quota_exceeded_total: 'A realm exceeded a quota.',
  patchbay_event_loop_blocked_total: 'An event loop was blocked for more than a second.',
  patchbay_internal_errors_total: 'Sessions ended because of an internal error; see the log.',
};

/** The names of the metrics that the rules read. */
export const ALARM_METRICS = [...GAUGE_RULES.flatMap(({ metric, limit }) => [metric, limit ?? []].flat()), ...Object.keys(COUNTER_RULES)];

/** The time at which a counter last grew, by node and metric. */
const lastIncrease = new Map();

function problemAlarm({ kind, severity, subject, message, fix }) {
  const name = kind.replaceAll('_', ' ');
  return {
    level: severity === 'warning' ? 'warning' : 'danger',
    page: PROBLEM_PAGES[kind],
    text: message ? `${subject} (${name}): ${message}. Fix: ${fix}.` : `Problem: ${name}.`,
  };
}

function gaugeAlarms(scrape) {
  return GAUGE_RULES.flatMap(({ metric, limit, test, text, level = 'warning', page }) =>
    scrape.samples(metric)
      .filter(({ value }) => test(value, scrape.value(limit)))
      .map(({ labels, value }) => ({ level, page, text: text(labels, value) })));
}

function counterAlarms(node, scrape, earlier) {
  return Object.entries(COUNTER_RULES).flatMap(([metric, text]) => {
    const key = `${node} ${metric}`;
    if (earlier && scrape.increase(earlier, metric) > 0) {
      lastIncrease.set(key, scrape.time);
    }
    return scrape.time - lastIncrease.get(key) < HOLD_S ? [{ level: 'warning', text }] : [];
  });
}

/**
 * Returns the active alarms of a node. Each has a level, a text and optionally a page.
 *
 * @param node the name of another node, or an empty string for the one that serves the console
 * @param problems the response of /problems
 * @param waitingFor the unmet readiness conditions
 */
export function evaluateAlarms(node, scrape, earlier, problems, waitingFor = []) {
  const readiness = waitingFor
    .filter((reason) => !problems.some(({ message }) => message && reason.includes(message)))
    .map((reason) => ({ level: 'danger', text: `Not ready: ${reason}` }));
  return [...readiness, ...problems.map(problemAlarm), ...gaugeAlarms(scrape), ...counterAlarms(node, scrape, earlier)];
}
