import { bytes, compact, duration, integer, percent, plural } from '../core/format.js';
import { activeAlarms, history, monitor, monitoredNodes, otherNodes } from '../core/monitor.js';
import { ALL_REALMS } from '../core/realms.js';
import { link } from '../core/router.js';
import { Report, trafficPath } from '../core/traffic.js';
import { html, nothing } from '../core/view.js';
import { POWERS_OF_TWO, chart } from '../ui/chart.js';
import { badge, card, figures, icon, loaded } from '../ui/elements.js';
import { nodeTotals, realmTotals, totalCharts, totalFigures } from './traffic.js';

const CHARTS = [
  { title: 'Messages per second', format: compact, minRange: 10,
    series: [{ label: 'Received', key: 'received' }, { label: 'Sent', key: 'sent' }] },
  { title: 'Call latency', format: duration, minRange: 0.001, emptyText: 'No calls yet',
    series: [{ label: 'Median', key: 'median' }, { label: '99th percentile', key: 'p99' }] },
  { title: 'Errors per second', format: compact, minRange: 1,
    series: [
      { label: 'Rejected requests', key: 'rejected' },
      { label: 'Failed logins', key: 'failedLogins' },
      { label: 'Dropped events', key: 'dropped' },
    ] },
  { title: 'Memory budget', format: bytes, minRange: 1024, increments: POWERS_OF_TWO,
    series: [{ label: 'Used', key: 'memory' }, { label: 'Limit', key: 'memoryLimit', isLimit: true }] },
];

function keyFigures(scrape) {
  const { memory, memoryLimit, received, sent } = history.at(-1);
  const uptime = scrape.time - scrape.value('process_start_time_seconds');
  const unreachable = scrape.samples('patchbay_cluster_link_up').filter(({ value }) => value === 0).length;
  const nodes = scrape.value('patchbay_cluster_nodes') ?? 1;
  return figures([
    { label: 'Sessions', icon: 'plug', value: integer(scrape.sum('patchbay_sessions')),
      note: plural(scrape.sum('patchbay_realm_subscriptions'), 'subscription') },
    { label: 'Messages/s', icon: 'arrow-left-right', value: compact(received === null ? NaN : received + sent),
      note: `${plural(scrape.sum('patchbay_calls_pending'), 'call')} pending` },
    { label: 'Memory budget', icon: 'memory', value: percent(memory / memoryLimit),
      note: `${bytes(memory)} of ${bytes(memoryLimit)}` },
    { label: 'Nodes', icon: 'diagram-3', value: unreachable ? `${nodes} of ${nodes + unreachable}` : nodes,
      note: unreachable ? `${unreachable} unreachable` : 'All reachable' },
    { label: 'Uptime', icon: 'clock-history', value: duration(Math.max(1, Math.round(uptime))),
      note: `Java ${scrape.samples('jvm_info')[0]?.labels.version ?? ''}` },
  ]);
}

function alarmCard(alarms) {
  const nodes = monitoredNodes();
  const allClear = nodes ? `No active alarms on ${nodes.join(', ')}.` : 'No active alarms on this node.';
  return card('Alarms', html`
    <ul class="list-group list-group-flush alarms">
      ${alarms.length ? nothing : html`
        <li class="list-group-item"><span class="text-success">${icon('check-circle-fill')}</span>${allClear}</li>`}
      ${alarms.map(({ level, node, text, page }) => html`
        <li class="list-group-item">
          <span class="text-${level}">${icon(level === 'danger' ? 'exclamation-octagon-fill' : 'exclamation-triangle-fill')}</span>
          <span class="visually-hidden">${level === 'danger' ? 'Critical:' : 'Warning:'}</span>
          <span>${node ? badge(node) : nothing} ${text}</span>
          ${page ? html`<a class="ms-auto" href=${link(page)}>Inspect</a>` : nothing}
        </li>`)}
      ${otherNodes.error?.status ? html`
        <li class="list-group-item text-body-secondary">The alarms of other nodes are unknown: ${otherNodes.error.message}</li>` : nothing}
    </ul>`);
}

export const overviewPage = {
  id: 'overview',
  title: 'Overview',
  icon: 'speedometer2',
  description: 'The traffic of the last five minutes and the alarms of all nodes.',
  open() {
    const totals = new Report(trafficPath(ALL_REALMS));
    return {
      resources: [totals],
      isLive: true,
      view: () => html`
        ${loaded(totals, (data) => totalFigures(ALL_REALMS, data))}
        ${monitor.data ? alarmCard(activeAlarms()) : nothing}
        ${totals.data ? html`${totalCharts(totals.data)}${realmTotals(totals.data)}${nodeTotals(totals.data)}` : nothing}
        <h2 class="mt-2">${otherNodes.data ? `Node ${otherNodes.data.localNode}` : 'This node'}, since the console was opened</h2>
        ${loaded(monitor, ({ scrape }) => html`
          ${keyFigures(scrape)}
          <div class="columns">${CHARTS.map((spec) => card(spec.title, chart(spec, history)))}</div>`)}`,
    };
  },
};
