// The recent metrics and the alarms of this node. They are collected on every page.

import { evaluateAlarms } from './alarms.js';
import { ApiError, MASTER_REALM, getPublic } from './api.js';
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
  const [metrics, ready, listed] = await Promise.all(['/metrics', '/ready', '/problems'].map(getPublic));
  if (metrics.status !== 200) {
    throw new ApiError(metrics.status, 'Metrics are unavailable. Is the feature "metrics" installed?');
  }
  const scrape = new Scrape(metrics.text);
  const earlier = monitor.data?.scrape;
  const waitingFor = ready.status === 503 ? JSON.parse(ready.text).waitingFor ?? [] : [];
  const problems = listed.status === 200 ? JSON.parse(listed.text) : [];
  record(toPoint(scrape, earlier));
  return { scrape, earlier, alarms: evaluateAlarms(scrape, earlier, problems, waitingFor) };
});

/** Returns the current value of a metric for one label value, or undefined. */
export function metricFor(name, label, value) {
  return monitor.data?.scrape.value(name, (labels) => labels[label] === value);
}
