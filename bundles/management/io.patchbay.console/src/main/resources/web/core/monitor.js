// The recent metrics of this node, and the alarms of all nodes. They are collected on every page.

import { ALARM_METRICS, evaluateAlarms } from './alarms.js';
import { ApiError, MASTER_REALM, api, getMetrics, getPublic } from './api.js';
import { Scrape } from './metrics.js';
import { Resource } from './resource.js';

export const HISTORY_S = 300;

/** Chart points, oldest first. */
export const history = [];

function toPoint(scrape, earlier) {
  const rate = (name) => scrape.rate(earlier, `patchbay_${name}_total`);
  // The console's own calls would dominate the latency of an idle router.
  const latency = (fraction) =>
    scrape.quantile(earlier, 'patchbay_call_duration_seconds', fraction, ({ realm }) => realm !== MASTER_REALM);
  return {
    time: scrape.time,
    received: rate('messages_received'),
    sent: rate('messages_sent'),
    median: latency(0.5),
    p99: latency(0.99),
    rejected: rate('errors'),
    failedLogins: rate('logins_failed'),
    dropped: rate('events_dropped'),
    memory: scrape.value('patchbay_memory_bytes') ?? null,
    memoryLimit: scrape.value('patchbay_memory_limit_bytes') ?? null,
  };
}

function record(point) {
  history.push(point);
  while (history[0].time < point.time - HISTORY_S) {
    history.shift();
  }
}

/** Its data has the latest scrape, the one before it and the alarms. */
export const monitor = new Resource(async () => {
  const [metrics, ready, listed] = await Promise.all([getMetrics(), getPublic('/ready'), getPublic('/problems')]);
  if (metrics.status !== 200) {
    throw new ApiError(metrics.status, 'Metrics are unavailable. Is the feature "metrics" installed?');
  }
  const scrape = new Scrape(metrics.text);
  const earlier = monitor.data?.scrape;
  const waitingFor = ready.status === 503 ? JSON.parse(ready.text).waitingFor ?? [] : [];
  // Without a login, /problems has no details.
  const detailed = otherNodes.error ? undefined : otherNodes.data?.localProblems;
  const problems = detailed ?? (listed.status === 200 ? JSON.parse(listed.text) : []);
  record(toPoint(scrape, earlier));
  return { scrape, earlier, alarms: evaluateAlarms('', scrape, earlier, problems, waitingFor) };
});

/** Its data has the name and the problems of this node, and the names and alarms of the others. */
export const otherNodes = new Resource(async () => {
  const health = await api.get('/cluster/health', { metrics: ALARM_METRICS.join() });
  const scrapes = new Map();
  const alarms = health.unanswered_nodes.map((node) =>
    ({ node, level: 'warning', page: 'cluster', text: 'The node does not report its state.' }));
  for (const [node, { problems, samples }] of Object.entries(health.nodes)) {
    if (node !== health.local_node) {
      scrapes.set(node, Scrape.of(samples));
      const raised = evaluateAlarms(node, scrapes.get(node), otherNodes.data?.scrapes.get(node), problems);
      // The page of the APIs shows only the node that serves the console.
      alarms.push(...raised.map((alarm) => ({ ...alarm, node, page: alarm.page === 'apis' ? undefined : alarm.page })));
    }
  }
  return { localNode: health.local_node, localProblems: health.nodes[health.local_node]?.problems, scrapes, alarms };
});

/** Returns the known alarms, most severe first, each with its node. Returns undefined before the first scrape. */
export function activeAlarms() {
  const others = otherNodes.error ? [] : otherNodes.data?.alarms ?? [];
  return monitor.data?.alarms
    .map((alarm) => ({ ...alarm, node: otherNodes.data?.localNode }))
    .concat(others)
    .sort((a, b) => (b.level === 'danger') - (a.level === 'danger'));
}

/** Returns the names of the nodes whose alarms are known, or undefined if that is only this node. */
export function monitoredNodes() {
  const { data, error } = otherNodes;
  return data && !error ? [data.localNode, ...data.scrapes.keys()].sort() : undefined;
}

/** Returns the current value of a metric for one label value, or undefined. */
export function metricFor(name, label, value) {
  return monitor.data?.scrape.value(name, (labels) => labels[label] === value);
}
