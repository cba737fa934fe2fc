// The alarm rules, which are evaluated on each scrape.

import { duration, plural } from './format.js';

/** How long an alarm stays active after its counter last grew. */
const HOLD_S = 300;
const CERTIFICATE_WARNING_S = 14 * 86_400;

const isZero = (value) => value === 0;
const isPositive = (value) => value > 0;
const expiresSoon = (value, scrape) => value > 0 && value - scrape.time < CERTIFICATE_WARNING_S;
const nearLimit = (metric) => (value, scrape) => value > 0.8 * scrape.value(metric);

/** Each sample that passes the test raises one alarm. */
const GAUGE_RULES = [
  { metric: 'patchbay_store_writable', test: isZero, level: 'danger',
    text: () => 'The store cannot write to its disk.' },
  { metric: 'patchbay_cluster_isolated', test: isPositive, level: 'danger', page: 'cluster',
    text: () => 'This node reaches too few nodes and serves no clients.' },
  { metric: 'patchbay_cluster_link_up', test: isZero, level: 'danger', page: 'cluster',
    text: ({ node }) => `Node ${node} is unreachable.` },
  { metric: 'patchbay_cluster_link_relayed', test: isPositive, page: 'cluster',
    text: ({ node }) => `Node ${node} is reachable only through another node.` },
  { metric: 'patchbay_cluster_clock_skew_seconds', test: (value) => Math.abs(value) > 5, page: 'cluster',
    text: ({ node }, value) => `The clock of node ${node} differs by ${duration(Math.abs(value))}.` },
  { metric: 'patchbay_memory_bytes', test: nearLimit('patchbay_memory_limit_bytes'), level: 'danger',
    text: () => 'More than 80% of the memory budget is in use.' },
  { metric: 'process_open_fds', test: nearLimit('process_max_fds'), level: 'danger',
    text: () => 'More than 80% of the file descriptors are in use.' },
  { metric: 'patchbay_bridge_link_up', test: isZero, level: 'danger', page: 'bridges',
    text: ({ link }) => `Bridge link ${link} is down.` },
  { metric: 'patchbay_bridge_oldest_event_age_seconds', test: (value) => value > 60, page: 'bridges',
    text: ({ mapping }, value) => `Mapping ${mapping} is ${duration(value)} behind.` },
  { metric: 'patchbay_bridge_dead_letters', test: isPositive, page: 'bridges',
    text: ({ mapping }, value) => `Mapping ${mapping} has ${plural(value, 'dead letter')}.` },
  { metric: 'patchbay_relay_up', test: isZero,
    text: ({ relay }) => `Relay ${relay} is not connected.` },
  { metric: 'patchbay_gateway_apis_failed', test: isPositive, page: 'apis',
    text: (_, value) => `${plural(value, 'API')} cannot be served.` },
  { metric: 'patchbay_bundle_info', test: isPositive, page: 'bundles',
    filter: ({ state }) => ['failed', 'rejected', 'blocked'].includes(state),
    text: ({ name, state }) => `Bundle ${name} is in the state "${state}".` },
  { metric: 'patchbay_http_certificate_expiry_seconds', test: expiresSoon,
    text: ({ listener }) => `The certificate of listener ${listener} has less than 14 days left.` },
  { metric: 'patchbay_cluster_certificate_expiry_seconds', test: expiresSoon,
    text: ({ certificate }) => `The cluster's ${certificate} certificate has less than 14 days left.` },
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

const lastIncrease = new Map();

function gaugeAlarms(scrape) {
  return GAUGE_RULES.flatMap(({ metric, filter, test, text, level = 'warning', page }) =>
    scrape.samples(metric, filter)
      .filter(({ value }) => test(value, scrape))
      .map(({ labels, value }) => ({ level, page, text: text(labels, value) })));
}

function counterAlarms(scrape, earlier) {
  return Object.entries(COUNTER_RULES).flatMap(([metric, text]) => {
    if (earlier && scrape.increase(earlier, metric) > 0) {
      lastIncrease.set(metric, scrape.time);
    }
    return scrape.time - lastIncrease.get(metric) < HOLD_S ? [{ level: 'warning', text }] : [];
  });
}

/**
 * Returns the active alarms, most severe first. Each has a level, a text and optionally a page.
 *
 * @param waitingFor the unmet readiness conditions
 */
export function evaluateAlarms(scrape, earlier, waitingFor) {
  const readiness = waitingFor.map((reason) => ({ level: 'danger', text: `Not ready: ${reason}` }));
  return [...readiness, ...gaugeAlarms(scrape), ...counterAlarms(scrape, earlier)]
    .sort((a, b) => (b.level === 'danger') - (a.level === 'danger'));
}
