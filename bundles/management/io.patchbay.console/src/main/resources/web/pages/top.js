// The sessions, procedures and topics with the most traffic.

import { withMasterAlias } from '../core/api.js';
import { bytes, compact, duration, integer } from '../core/format.js';
import { ALL_REALMS } from '../core/realms.js';
import { link } from '../core/router.js';
import { Report, trafficPath } from '../core/traffic.js';
import { html, nothing } from '../core/view.js';
import { badge, emptyState, iconLink, mono, truncated, withNote, wrapped } from '../ui/elements.js';
import { origin, reportCard } from '../ui/report.js';
import { sessionLink } from './routing.js';

const LIMIT = 50;

function sortable(title, sortKey, format) {
  return { title, sortKey, isNumeric: true, cell: (row) => format(row[sortKey]) };
}

function sessionName(row) {
  return html`
    ${sessionLink(row, truncated(row.authid))}
    ${row.internal ? badge('internal') : nothing}
    ${row.paused ? badge('paused', 'warning') : nothing}`;
}

export const topSessionsPage = {
  id: 'top-sessions',
  title: 'Top sessions',
  icon: 'sort-down',
  description: 'A flooding client has a high rate in; a slow reader has a queue or drops; a slow callee has pending invocations.',
  isPerRealm: true,
  allowsAllRealms: true,
  open({ realm, sort = 'rate_in', search }) {
    const report = new Report(`${trafficPath(realm)}/sessions`, { sort, search, limit: LIMIT });
    const spec = {
      title: 'Sessions',
      member: 'sessions',
      searchLabel: 'Search by user, role or address',
      key: (row) => row.session,
      isDense: true,
      columns: [
        { title: 'Session', cell: (row) => withNote(sessionName(row), html`${row.session}${truncated(origin(realm, row))}`) },
        sortable('Rate in', 'rate_in', compact),
        sortable('Bytes in/s', 'byte_rate_in', bytes),
        sortable('Rate out', 'rate_out', compact),
        sortable('Bytes out/s', 'byte_rate_out', bytes),
        sortable('Total in', 'messages_in', compact),
        sortable('Total out', 'messages_out', compact),
        sortable('Queue', 'queue_bytes', bytes),
        sortable('Dropped', 'dropped', integer),
        sortable('Pending calls', 'pending_calls', integer),
        sortable('Pending invocations', 'pending_invocations', integer),
        sortable('Age', 'age', duration),
      ],
      empty: emptyState('plug', 'No sessions', 'Connect a client, or open a session in the playground.'),
    };
    return { resources: [report], isLive: true, view: () => reportCard(report, spec) };
  },
};

function callDuration(title, sortKey) {
  return { title, sortKey, isNumeric: true, cell: (row) => duration(row.kind === 'topic' ? NaN : row[sortKey] / 1000) };
}

export const topUrisPage = {
  id: 'top-uris',
  title: 'Top URIs',
  icon: 'bar-chart',
  description: 'The busiest, slowest and failing procedures and topics. Rates and durations cover up to a minute.',
  isPerRealm: true,
  allowsAllRealms: true,
  open({ realm, sort = 'rate', kind, search }) {
    const report = new Report(`${trafficPath(realm)}/uris`, { sort, kind, search, limit: LIMIT });
    const name = (row) => withNote(
      withNote(wrapped(mono(row.uri)), realm === ALL_REALMS ? `${row.kind} in ${withMasterAlias(row.realm)}` : row.kind),
      row.last_error && `Last error: ${row.last_error}`,
      'danger-emphasis');
    const spec = {
      title: 'Procedures and topics',
      member: 'uris',
      searchLabel: 'Search by URI',
      kinds: { procedure: 'procedures', topic: 'topics' },
      key: (row) => `${row.realm} ${row.kind} ${row.uri}`,
      isDense: true,
      columns: [
        { title: 'URI', cell: name },
        sortable('Requests/s', 'rate', compact),
        sortable('Payload/s', 'byte_rate', bytes),
        sortable('Errors/s', 'error_rate', compact),
        callDuration('Mean duration', 'mean_ms'),
        callDuration('Longest', 'max_ms'),
        sortable('Requests', 'count', compact),
        sortable('Errors', 'errors', compact),
      ],
      actions: (row) => iconLink(`Trace ${row.uri}`, 'activity', link('trace', { realm: row.realm, uri: row.uri })),
      empty: emptyState('bar-chart', 'No traffic', 'The meta API and management procedures are not counted.'),
    };
    return { resources: [report], isLive: true, view: () => reportCard(report, spec) };
  },
};
